// The machine of penalties (agreement 4.3): stake is bonded, unbonded, taken for an offence, appealed, given back or shared out. Amounts are small whole
// numbers; time is in days. `BUG` breaks one rule, so that the invariants can be seen to notice.
module slash {
  const BUG: str
  pure val TOTAL = 60
  pure val APPEAL_DAYS = 2
  pure val UNBONDING_DAYS = 2

  type Penalty = { amount: int, state: str, until: int, paid: int }

  var now: int
  var own: int
  var stake: int
  var escrow: int
  var honest: int
  var leaving: int
  var askedAt: int
  var leavesAt: int
  var penalties: int -> Penalty

  def sumOf(part: Penalty => int): int = penalties.keys().fold(0, (sum, id) => sum + part(penalties.get(id)))
  def isOpen(penalty: Penalty): bool = penalty.state == "Held" or penalty.state == "Appealed"
  def least(a: int, b: int): int = if (a < b) a else b

  action init = all {
    now' = 0, own' = TOTAL - 40, stake' = 40, escrow' = 0, honest' = 0, leaving' = 0, askedAt' = 0, leavesAt' = 0, penalties' = Map(),
  }

  action bond(amount: int): bool = all {
    amount <= own,
    own' = own - amount, stake' = stake + amount,
    now' = now, escrow' = escrow, honest' = honest, leaving' = leaving, askedAt' = askedAt, leavesAt' = leavesAt, penalties' = penalties,
  }

  action unbond(amount: int): bool = all {
    leaving == 0, amount <= stake,
    stake' = stake - amount, escrow' = escrow + amount, leaving' = amount, askedAt' = now,
    leavesAt' = now + (if (BUG == "earlyRelease") 1 else UNBONDING_DAYS),
    now' = now, own' = own, honest' = honest, penalties' = penalties,
  }

  action release: bool = all {
    leaving > 0, leavesAt <= now,
    own' = own + leaving, escrow' = escrow - leaving, leaving' = 0,
    now' = now, stake' = stake, honest' = honest, askedAt' = askedAt, leavesAt' = leavesAt, penalties' = penalties,
  }

  // From the stake first, then from what is on its way out, which is in escrow already.
  action offend(percent: int): bool = {
    val amount = (stake + leaving) * percent / 100
    val fromStake = least(amount, stake)
    all {
      penalties.keys().size() < 4,
      stake' = stake - fromStake,
      escrow' = escrow + (if (BUG == "seizeTwice") amount else fromStake),
      leaving' = leaving - (amount - fromStake),
      penalties' = penalties.put(penalties.keys().size(), { amount: amount, state: "Held", until: now + APPEAL_DAYS, paid: 0 }),
      now' = now, own' = own, honest' = honest, askedAt' = askedAt, leavesAt' = leavesAt,
    }
  }

  action appeal(id: int): bool = {
    val penalty = penalties.get(id)
    all {
      if (BUG == "appealAgain") penalty.state != "Appealed" else penalty.state == "Held" and now <= penalty.until,
      penalties' = penalties.set(id, { ...penalty, state: "Appealed" }),
      now' = now, own' = own, stake' = stake, escrow' = escrow, honest' = honest, leaving' = leaving, askedAt' = askedAt, leavesAt' = leavesAt,
    }
  }

  action reverse(id: int): bool = {
    val penalty = penalties.get(id)
    all {
      penalty.state == "Appealed",
      penalties' = penalties.set(id, { ...penalty, state: "Reversed", paid: penalty.paid + penalty.amount }),
      stake' = stake + penalty.amount, escrow' = escrow - penalty.amount,
      now' = now, own' = own, honest' = honest, leaving' = leaving, askedAt' = askedAt, leavesAt' = leavesAt,
    }
  }

  // Held until its window is over, or by the court's word.
  action payOut(id: int): bool = {
    val penalty = penalties.get(id)
    all {
      or {
        penalty.state == "Held" and penalty.until <= now,
        penalty.state == "Appealed",
        BUG == "payReversed" and penalty.state == "Reversed",
      },
      penalties' = penalties.set(id, { ...penalty, state: "Final", paid: penalty.paid + penalty.amount }),
      honest' = honest + penalty.amount, escrow' = escrow - penalty.amount,
      now' = now, own' = own, stake' = stake, leaving' = leaving, askedAt' = askedAt, leavesAt' = leavesAt,
    }
  }

  action pass: bool = all {
    now' = now + 1,
    own' = own, stake' = stake, escrow' = escrow, honest' = honest, leaving' = leaving, askedAt' = askedAt, leavesAt' = leavesAt, penalties' = penalties,
  }

  action step = {
    nondet amount = 1.to(20).oneOf()
    nondet percent = Set(5, 10, 15, 25, 50).oneOf()
    nondet id = 0.to(3).oneOf()
    any {
      bond(amount), unbond(amount), release, offend(percent), pass,
      all { penalties.keys().contains(id), any { appeal(id), reverse(id), payOut(id) } },
    }
  }

  val conserved = own + stake + escrow + honest == TOTAL
  val escrowIsWhatIsDisputed = escrow == leaving + sumOf(p => if (isOpen(p)) p.amount else 0)
  val nothingBelowZero = own >= 0 and stake >= 0 and escrow >= 0 and honest >= 0 and leaving >= 0
  // Each penalty goes one way, once.
  val paidOnce = penalties.keys().forall(id => {
    val p = penalties.get(id)
    p.paid == (if (isOpen(p)) 0 else p.amount)
  })
  val honestGetFinalOnly = honest == sumOf(p => if (p.state == "Final") p.amount else 0)
  // Who leaves can still be punished for as long as an appeal may take.
  val leavesSlowly = leaving > 0 implies leavesAt - askedAt >= APPEAL_DAYS

  observation wasReversed = penalties.keys().exists(id => penalties.get(id).state == "Reversed")
  observation wasPaidOut = penalties.keys().exists(id => penalties.get(id).state == "Final")
}

module right { import slash(BUG = "none").* }
module earlyRelease { import slash(BUG = "earlyRelease").* }
module seizeTwice { import slash(BUG = "seizeTwice").* }
module appealAgain { import slash(BUG = "appealAgain").* }
module payReversed { import slash(BUG = "payReversed").* }
