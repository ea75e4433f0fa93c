# California Consumer Privacy Act, as amended by the CPRA. Concerns data whose regulatory context names CCPA.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: ccpa
spec:
  description: 'Personal information of Californian consumers: contracts with those it is disclosed to, and reasonable security.'
  enforcement: continuous
  violationAction: reject_workload
  rules:
    - name: service-provider-agreement
      match:
        regulations: [CCPA]
      requirement:
        agreementInForce: true
        expression: 'agreements.exists(a, "CCPA" in a.regulations && (data.sourceRegion in a.regions || "Global" in a.regions))'
      clause:
        text: A business that discloses personal information to a service provider or contractor for a business purpose shall enter into an agreement with it.
        regulation: CCPA
        article: 'Cal. Civ. Code § 1798.100(d)'
        cure: name an Agreement in force that covers CCPA and the data's region in agreementRefs
    - name: reasonable-security
      match:
        regulations: [CCPA]
      requirement:
        expression: "!pod.privileged && !pod.hostNamespaces && pod.containers.all(c, !c.hostProcess)"
      clause:
        text: A business that collects personal information shall implement reasonable security procedures and practices.
        regulation: CCPA
        article: 'Cal. Civ. Code § 1798.100(e)'
        cure: 'run without privileged containers, host processes and host namespaces'
    - name: nonencrypted-disclosure
      match:
        regulations: [CCPA]
      requirement:
        # kubectl exec is encrypted in any case.
        expression: 'request.operation == "CONNECT" || size(data.destinationRegions) == 0 || ("enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required")'
      clause:
        text: Consumers may claim damages when their nonencrypted and nonredacted personal information is disclosed as a result of a failure to maintain reasonable security.
        regulation: CCPA
        article: 'Cal. Civ. Code § 1798.150(a)(1)'
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
