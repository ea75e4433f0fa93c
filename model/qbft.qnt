// One height of QBFT as chain/consensus/ runs it: 4 validators of which one is faulty, rounds 0 to 2, any order of deliveries, time-outs and restarts.
//
// A step of the model is one event of the core with all that follows at once: own votes are durable, heard by their sender, and on their way.
// Function names are those of the code. The faulty validator signs as itself alone, and shows whatever others have signed.
// What one constant switches off is a mutation that checks the model (mutants.qnt).
module qbft {
  /// Distinct validators that decide.
  const QUORUM: int
  /// Whether a proposal above round 0 and a round change must prove their claims.
  const PROPOSALS_PROVED: bool
  const ROUND_CHANGES_PROVED: bool
  /// Whether a round change tells what was prepared, and a restarted validator knows its votes.
  const PREPARED_TOLD: bool
  const VOTES_RESTORED: bool

  pure val N = 4
  pure val F = 1
  pure val HEIGHT = 1
  pure val MAX_ROUND = 2
  pure val NONE = -1
  pure val VALIDATORS = 0.to(N - 1)
  pure val ROUNDS = 0.to(MAX_ROUND)
  /// Block r is the one that round r's proposer makes; the last is a second one of the faulty.
  pure val DIGESTS = 0.to(MAX_ROUND + 1)

  type Vote = { from: int, round: int, digest: int }
  type Claim = { from: int, round: int, preparedRound: int, preparedDigest: int }
  type Proposal = { from: int, round: int, digest: int, roundChanges: Set[Claim], prepares: Set[Vote] }
  type RoundChange = { claim: Claim, prepares: Set[Vote] }
  type Message = ProposalMessage(Proposal) | PrepareMessage(Vote) | CommitMessage(Vote) | RoundChangeMessage(RoundChange)
  type Certificate = { round: int, digest: int, prepares: Set[Vote] }

  /// What consensusState.ts keeps, without tokens and timers.
  type Node = {
    round: int,
    decided: int,
    quorumInRound: bool,
    votedProposal: int,
    votedPrepare: int,
    votedCommit: int,
    accepted: int,
    proposals: int -> Proposal,
    prepares: Set[Vote],
    commits: Set[Vote],
    roundChanges: int -> RoundChange,
    prepared: Certificate,
    // Cast in this step and not yet heard by itself.
    pending: List[Message],
    seen: Set[Message],
  }

  pure val NOTHING_PREPARED: Certificate = { round: NONE, digest: NONE, prepares: Set() }
  pure val FRESH: Node = {
    round: 0, decided: NONE, quorumInRound: true, votedProposal: NONE, votedPrepare: NONE, votedCommit: NONE, accepted: NONE,
    proposals: Map(), prepares: Set(), commits: Set(), roundChanges: Map(), prepared: NOTHING_PREPARED, pending: List(), seen: Set(),
  }

  pure def proposerOf(round: int): int = (HEIGHT + round) % N

  pure def senderOf(message: Message): int = match message {
    | ProposalMessage(p) => p.from
    | PrepareMessage(v) => v.from
    | CommitMessage(v) => v.from
    | RoundChangeMessage(r) => r.claim.from
  }

  pure def votesFor(votes: Set[Vote], round: int, digest: int): Set[Vote] = votes.filter(v => v.round == round and v.digest == digest)
  pure def signers(votes: Set[Vote]): Set[int] = votes.map(v => v.from)
  pure def valuesOf(kept: int -> RoundChange): Set[RoundChange] = kept.keys().map(k => kept.get(k))
  pure def cast(node: Node, message: Message): Node = { ...node, pending: node.pending.append(message) }

  // justification.ts

  pure def isPreparedBy(prepares: Set[Vote], round: int, digest: int): bool = and {
    prepares.forall(v => v.round == round and v.digest == digest),
    signers(prepares).size() >= QUORUM,
  }

  pure def claimsAreOrdered(claim: Claim): bool = and {
    (claim.preparedRound == NONE) == (claim.preparedDigest == NONE),
    claim.preparedRound < claim.round,
  }

  pure def isRoundChangeJustified(message: RoundChange): bool = and {
    claimsAreOrdered(message.claim),
    or {
      message.claim.preparedRound == NONE,
      not(ROUND_CHANGES_PROVED),
      isPreparedBy(message.prepares, message.claim.preparedRound, message.claim.preparedDigest),
    },
  }

  /// The claims with the highest prepared round; empty when none has prepared.
  pure def chosenPrepared(claims: Set[Claim]): Set[Claim] = {
    val prepared = claims.filter(c => c.preparedRound != NONE)
    prepared.filter(c => prepared.forall(o => o.preparedRound <= c.preparedRound))
  }

  pure def isProposalJustified(proposal: Proposal): bool =
    if (proposal.round == 0) proposal.roundChanges == Set() and proposal.prepares == Set()
    else {
      val chosen = chosenPrepared(proposal.roundChanges)
      and {
        proposal.roundChanges.map(c => c.from).size() == proposal.roundChanges.size(),
        proposal.roundChanges.size() >= QUORUM,
        proposal.roundChanges.forall(c => c.round == proposal.round and claimsAreOrdered(c)),
        or {
          chosen == Set(),
          chosen.exists(c => c.preparedDigest == proposal.digest and isPreparedBy(proposal.prepares, c.preparedRound, proposal.digest)),
        },
      }
    }

  pure def mayBeConsidered(proposal: Proposal): bool = isProposalJustified(proposal) or (proposal.round > 0 and not(PROPOSALS_PROVED))

  // rounds.ts, changeRound.ts

  pure def enterRound(node: Node, round: int, quorumInRound: bool): Node = {
    ...node, round: round, quorumInRound: quorumInRound, votedProposal: NONE, votedPrepare: NONE, votedCommit: NONE, accepted: NONE,
  }

  pure def changeRound(node: Node, self: int, round: int): Node = {
    val told = if (PREPARED_TOLD) node.prepared else NOTHING_PREPARED
    val claim = { from: self, round: round, preparedRound: told.round, preparedDigest: told.digest }
    enterRound(node, round, false).cast(RoundChangeMessage({ claim: claim, prepares: told.prepares }))
  }

  // onCommit.ts

  pure def isBlockKnown(node: Node, digest: int): bool = or {
    node.prepared.digest == digest,
    node.proposals.keys().exists(r => node.proposals.get(r).digest == digest),
    node.roundChanges.keys().exists(v => node.roundChanges.get(v).claim.preparedDigest == digest),
  }

  pure def checkDecided(node: Node, digest: int): Node =
    if (node.decided == NONE and isBlockKnown(node, digest)
        and ROUNDS.exists(r => signers(votesFor(node.commits, r, digest)).size() >= QUORUM)) { ...node, decided: digest }
    else node

  pure def onCommit(node: Node, vote: Vote): Node =
    if (node.commits.exists(v => v.from == vote.from and v.round == vote.round)) node
    else checkDecided({ ...node, commits: node.commits.union(Set(vote)) }, vote.digest)

  // onPrepare.ts

  pure def checkPrepared(node: Node, self: int): Node = {
    val quorum = votesFor(node.prepares, node.round, node.accepted)
    if (node.accepted != NONE and node.votedCommit == NONE and signers(quorum).size() >= QUORUM)
      { ...node, prepared: { round: node.round, digest: node.accepted, prepares: quorum }, votedCommit: node.accepted }
        .cast(CommitMessage({ from: self, round: node.round, digest: node.accepted }))
    else node
  }

  pure def onPrepare(node: Node, self: int, vote: Vote): Node =
    if (node.prepares.exists(v => v.from == vote.from and v.round == vote.round)) node
    else checkPrepared({ ...node, prepares: node.prepares.union(Set(vote)) }, self)

  // onProposal.ts

  pure def accept(node: Node, self: int, digest: int): Node = {
    val accepted = { ...node, accepted: digest }
    val voted =
      if (node.votedPrepare == digest) accepted
      else { ...accepted, votedPrepare: digest }.cast(PrepareMessage({ from: self, round: node.round, digest: digest }))
    checkPrepared(voted, self)
  }

  pure def onProposal(node: Node, self: int, proposal: Proposal): Node =
    if (proposal.from != proposerOf(proposal.round) or node.proposals.keys().contains(proposal.round) or not(mayBeConsidered(proposal))) node
    else {
      val there = if (proposal.round > node.round) enterRound(node, proposal.round, true) else node
      val kept = { ...there, proposals: there.proposals.put(proposal.round, proposal) }
      val considered =
        if (proposal.round == kept.round and Set(NONE, proposal.digest).contains(kept.votedPrepare)) accept(kept, self, proposal.digest)
        else kept
      checkDecided(considered, proposal.digest)
    }

  // onRoundChange.ts

  pure def jump(node: Node, self: int): Node = {
    val wanted = ROUNDS.filter(r => r > node.round and valuesOf(node.roundChanges).filter(m => m.claim.round >= r).size() >= F + 1)
    if (wanted == Set()) node
    else changeRound(node, self, wanted.fold(0, (a, b) => if (a > b) a else b))
  }

  pure def noticeQuorum(node: Node): Node =
    if (valuesOf(node.roundChanges).filter(m => m.claim.round >= node.round).size() >= QUORUM) { ...node, quorumInRound: true } else node

  pure def proposeWhenDue(node: Node, self: int): Node = {
    val here = valuesOf(node.roundChanges).filter(m => m.claim.round == node.round)
    if (node.round == 0 or node.votedProposal != NONE or proposerOf(node.round) != self or here.size() < QUORUM) node
    else {
      val claims = here.map(m => m.claim)
      val chosen = chosenPrepared(claims)
      val digest = if (chosen == Set()) node.round else chosen.fold(NONE, (_, c) => c.preparedDigest)
      val prepares = here.filter(m => chosen.contains(m.claim) and m.claim.preparedDigest == digest).map(m => m.prepares).flatten()
      { ...node, votedProposal: digest }
        .cast(ProposalMessage({ from: self, round: node.round, digest: digest, roundChanges: claims, prepares: prepares }))
    }
  }

  pure def onRoundChange(node: Node, self: int, message: RoundChange): Node = {
    val from = message.claim.from
    if ((node.roundChanges.keys().contains(from) and node.roundChanges.get(from).claim.round >= message.claim.round)
        or not(isRoundChangeJustified(message))) node
    else {
      val kept = { ...node, roundChanges: node.roundChanges.put(from, message) }
      val checked = if (message.claim.preparedDigest == NONE) kept else checkDecided(kept, message.claim.preparedDigest)
      if (checked.decided != NONE) checked
      else jump(checked, self).noticeQuorum().proposeWhenDue(self)
    }
  }

  // onMessage.ts

  pure def handle(node: Node, self: int, message: Message): Node =
    if (node.decided != NONE) node
    else match message {
      | ProposalMessage(p) => onProposal(node, self, p)
      | PrepareMessage(v) => onPrepare(node, self, v)
      | CommitMessage(v) => onCommit(node, v)
      | RoundChangeMessage(r) => onRoundChange(node, self, r)
    }

  /// Own votes are durable, leave, and count here, one after the other. At most five follow from one event: round change, proposal, prepare, commit.
  pure def settle(node: Node, self: int): { node: Node, sent: Set[Message] } =
    range(0, 6).foldl({ node: node, sent: Set() }, (at, _) =>
      if (at.node.pending.length() == 0) at
      else {
        val message = at.node.pending.head()
        val rest = { ...at.node, pending: at.node.pending.tail() }
        { node: handle(rest, self, message), sent: at.sent.union(Set(message)) }
      })

  // onStart.ts

  /// The proposer of round 0 has work from the start.
  pure def beginRound(node: Node, self: int): Node =
    if (proposerOf(0) != self) node
    else { ...node, votedProposal: 0 }.cast(ProposalMessage({ from: self, round: 0, digest: 0, roundChanges: Set(), prepares: Set() }))

  pure def roundOf(message: Message): int = match message {
    | ProposalMessage(p) => p.round
    | PrepareMessage(v) => v.round
    | CommitMessage(v) => v.round
    | RoundChangeMessage(r) => r.claim.round
  }

  /// Back to the last round voted in, with the votes cast there and the latest prepared certificate.
  pure def takeUp(own: Set[Message], prepared: Certificate, self: int): Node =
    if (own == Set() or not(VOTES_RESTORED)) FRESH
    else {
      val round = own.fold(0, (r, m) => if (roundOf(m) > r) roundOf(m) else r)
      val here = own.filter(m => roundOf(m) == round)
      val asked = here.filter(m => match m { | RoundChangeMessage(_) => true | _ => false })
      val start = {
        ...FRESH,
        round: round,
        quorumInRound: asked == Set(),
        prepared: prepared,
        votedProposal: here.fold(NONE, (d, m) => match m { | ProposalMessage(p) => p.digest | _ => d }),
        votedPrepare: here.fold(NONE, (d, m) => match m { | PrepareMessage(v) => v.digest | _ => d }),
        votedCommit: here.fold(NONE, (d, m) => match m { | CommitMessage(v) => v.digest | _ => d }),
      }
      // A proposal's block is gone; the others are heard again.
      val heard = here.filter(m => match m { | ProposalMessage(_) => false | _ => true })
      heard.fold(start, (node, m) => handle(node, self, m))
    }

  // The network and the faulty validator

  type Event = Begin | Deliver({ target: int, message: Message }) | Timeout(int) | Restart(int) | Misdeed(Message)

  var faulty: int
  var nodes: int -> Node
  /// All that was ever sent; each message may arrive at each validator at any time, or never.
  var sent: Set[Message]
  var restarts: int
  var event: Event

  val correct: Set[int] = VALIDATORS.exclude(Set(faulty))
  def ownOf(v: int): Set[Message] = sent.filter(m => senderOf(m) == v)

  action become(v: int, node: Node, what: Event): bool = {
    val result = settle(node, v)
    all {
      nodes' = nodes.set(v, result.node),
      sent' = sent.union(result.sent),
      event' = what,
      faulty' = faulty,
    }
  }

  action init = {
    nondet bad = oneOf(VALIDATORS)
    val begun = VALIDATORS.mapBy(v => settle(beginRound(FRESH, v), v))
    all {
      faulty' = bad,
      nodes' = VALIDATORS.mapBy(v => begun.get(v).node),
      sent' = VALIDATORS.exclude(Set(bad)).map(v => begun.get(v).sent).flatten(),
      restarts' = 0,
      event' = Begin,
    }
  }

  action deliver = {
    nondet target = oneOf(correct)
    val node = nodes.get(target)
    nondet message = oneOf(sent.filter(m => senderOf(m) != target and not(node.seen.contains(m))))
    all {
      node.decided == NONE,
      become(target, handle({ ...node, seen: node.seen.union(Set(message)) }, target, message), Deliver({ target: target, message: message })),
      restarts' = restarts,
    }
  }

  /// changeRound.ts onRoundTimer: nobody goes on alone.
  action timeout = {
    nondet v = oneOf(correct)
    val node = nodes.get(v)
    all {
      node.decided == NONE,
      node.quorumInRound,
      node.round < MAX_ROUND,
      become(v, changeRound(node, v, node.round + 1), Timeout(v)),
      restarts' = restarts,
    }
  }

  action restart = {
    nondet v = oneOf(correct)
    all {
      restarts < 2,
      nodes.get(v).decided == NONE,
      become(v, takeUp(ownOf(v), nodes.get(v).prepared, v), Restart(v)),
      restarts' = restarts + 1,
    }
  }

  action misdeed(message: Message): bool = all {
    not(sent.contains(message)),
    sent' = sent.union(Set(message)),
    nodes' = nodes,
    faulty' = faulty,
    restarts' = restarts,
    event' = Misdeed(message),
  }

  action voteForAnything = {
    nondet round = oneOf(ROUNDS)
    nondet digest = oneOf(DIGESTS)
    val vote = { from: faulty, round: round, digest: digest }
    any { misdeed(PrepareMessage(vote)), misdeed(CommitMessage(vote)) }
  }

  /// Prepares that others have signed, and its own.
  def showable(round: int, digest: int): Set[Vote] =
    sent.filter(m => match m { | PrepareMessage(v) => v.round == round and v.digest == digest | _ => false })
      .map(m => match m { | PrepareMessage(v) => v | _ => { from: faulty, round: round, digest: digest } })
      .union(Set({ from: faulty, round: round, digest: digest }))

  action askForRound = {
    nondet round = oneOf(1.to(MAX_ROUND))
    nondet preparedRound = oneOf(NONE.to(MAX_ROUND - 1))
    nondet digest = oneOf(DIGESTS)
    val claim = {
      from: faulty, round: round, preparedRound: preparedRound, preparedDigest: if (preparedRound == NONE) NONE else digest
    }
    misdeed(RoundChangeMessage({ claim: claim, prepares: if (preparedRound == NONE) Set() else showable(preparedRound, digest) }))
  }

  /// Claims for the round that others have signed, of each its own and any that the faulty makes up.
  def claimsFor(round: int): Set[Claim] =
    sent.filter(m => match m { | RoundChangeMessage(r) => r.claim.round == round | _ => false })
      .map(m => match m { | RoundChangeMessage(r) => r.claim | _ => { from: faulty, round: round, preparedRound: NONE, preparedDigest: NONE } })
      .union(Set({ from: faulty, round: round, preparedRound: NONE, preparedDigest: NONE }))

  action propose = {
    nondet round = oneOf(ROUNDS.filter(r => proposerOf(r) == faulty))
    nondet digest = oneOf(DIGESTS)
    nondet shown = oneOf(claimsFor(round).powerset())
    nondet preparedRound = oneOf(ROUNDS)
    val prepares = if (chosenPrepared(shown) == Set()) Set() else showable(preparedRound, digest)
    misdeed(ProposalMessage({
      from: faulty, round: round, digest: digest, roundChanges: if (round == 0) Set() else shown, prepares: if (round == 0) Set() else prepares
    }))
  }

  action step = any { deliver, deliver, deliver, deliver, deliver, deliver, deliver, deliver, timeout, restart, voteForAnything, askForRound, propose }

  // What must hold

  val correctMessages: Set[Message] = sent.filter(m => senderOf(m) != faulty)
  val correctPrepares: Set[Vote] = correctMessages.map(m => match m { | PrepareMessage(v) => v | _ => { from: NONE, round: NONE, digest: NONE } })
    .filter(v => v.from != NONE)
  val correctCommits: Set[Vote] = correctMessages.map(m => match m { | CommitMessage(v) => v | _ => { from: NONE, round: NONE, digest: NONE } })
    .filter(v => v.from != NONE)

  /// theorems.dfy: consistency.
  val agreement: bool = correct.forall(a => correct.forall(b =>
    Set(nodes.get(a).decided, NONE).contains(nodes.get(b).decided) or nodes.get(a).decided == NONE))

  /// Two prepare quorums of a round share a digest; each certificate is of enough distinct validators that signed.
  val preparedConsistent: bool = and {
    correct.forall(a => correct.forall(b =>
      nodes.get(a).prepared.round != nodes.get(b).prepared.round or nodes.get(a).prepared.digest == nodes.get(b).prepared.digest)),
    correctCommits.forall(a => correctCommits.forall(b => a.round != b.round or a.digest == b.digest)),
    correct.forall(a => nodes.get(a).prepared.prepares.forall(v => v.from == faulty or correctPrepares.contains(v))),
  }

  /// What enough correct validators have committed to is all that correct ones prepare later.
  val lockKept: bool = correctCommits.forall(c =>
    correctCommits.filter(o => o.round == c.round and o.digest == c.digest).size() < N - F - F
      or correctPrepares.forall(p => p.round <= c.round or p.digest == c.digest))

  /// One vote of a kind in a round, whatever restarts.
  val noContradiction: bool = and {
    correctPrepares.forall(a => correctPrepares.forall(b => a.from != b.from or a.round != b.round or a.digest == b.digest)),
    correctCommits.forall(a => correctCommits.forall(b => a.from != b.from or a.round != b.round or a.digest == b.digest)),
  }

  /// A correct validator that asks for a round says the latest that it committed to.
  val preparedTold: bool = correctMessages.forall(m => match m {
    | RoundChangeMessage(r) => correctCommits.forall(c => c.from != r.claim.from or c.round >= r.claim.round or c.round <= r.claim.preparedRound)
    | _ => true
  })

  /// What a correct proposer proposes convinces whoever checks it.
  val proposalsJustified: bool = correctMessages.forall(m => match m { | ProposalMessage(p) => isProposalJustified(p) | _ => true })

  /// Any two quorums share a correct validator, whoever is faulty.
  val quorumsIntersect: bool = VALIDATORS.powerset().filter(a => a.size() >= QUORUM).forall(a =>
    VALIDATORS.powerset().filter(b => b.size() >= QUORUM).forall(b => a.intersect(b).size() > F))

  // Worth reaching
  observation someoneDecided = correct.exists(v => nodes.get(v).decided != NONE)
  observation decidedLater = correct.exists(v => nodes.get(v).decided != NONE and nodes.get(v).round > 0)
  observation carriedOver = correctMessages.exists(m => match m { | ProposalMessage(p) => p.round > 0 and p.prepares != Set() | _ => false })
}
