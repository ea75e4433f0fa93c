# Tells Argo CD when our resources are healthy, so that its sync waves wait for the validators (docs/operations/argo-cd.md):
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file config/argocd/health.yaml
data:
  resource.customizations.health.enc.metanode.io_Workload: &health |
    local conditions = {}
    for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
      if condition.observedGeneration == obj.metadata.generation then conditions[condition.type] = condition end
    end
    local accepted, ready, stalled, synced = conditions.Accepted, conditions.Ready, conditions.Stalled, conditions.Synced
    local function health(status, condition) return { status = status, message = condition.message } end

    -- Also a draft: a sync that waited for its signatures would hold up the commit that brings them.
    if accepted and accepted.status == 'False' then return health('Degraded', accepted) end
    if stalled and stalled.status == 'True' then return health('Degraded', stalled) end
    if not accepted or not ready then return health('Progressing', synced or { message = 'waiting for the operator' }) end
    if accepted.status ~= 'True' then return health('Progressing', accepted) end
    -- No wave waits for a date, a vote or a court.
    if ready.status == 'True' or obj.kind ~= 'Workload' then return health('Healthy', ready) end
    local underWay = { NotEnoughPods = true, RollingOut = true, NotComplete = true }
    return health(underWay[ready.reason] and 'Progressing' or 'Degraded', ready)
  resource.customizations.health.enc.metanode.io_EncCluster: *health
  resource.customizations.health.enc.metanode.io_BisoPolicy: *health
  resource.customizations.health.enc.metanode.io_TrafficRule: *health
  resource.customizations.health.enc.metanode.io_PolicyException: *health
  resource.customizations.health.enc.metanode.io_Agreement: *health
  resource.customizations.health.enc.metanode.io_Proposal: *health
  resource.customizations.health.enc.metanode.io_Dispute: *health
