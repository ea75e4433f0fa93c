# Some network plugins, such as kube-router and so k3s, know a pod by the source address of its packets. With NET_RAW, which containerd gives every container,
# a pod sends under another address, past closed flows and enc-cut. NET_ADMIN would do too, and is refused without any policy.
# Over IPv6 no capability is needed for that, and no policy helps.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: no-address-spoofing
spec:
  description: Pods send only under their own IPv4 address, so that NetworkPolicies hold.
  enforcement: pre-scheduling
  violationAction: reject_workload
  rules:
    - name: drops-net-raw
      requirement:
        expression: 'pod.containers.all(c, c.capabilitiesDropped.exists(d, d in ["ALL", "NET_RAW"]))'
      clause:
        text: Containers do not have raw sockets.
        regulation: CIS-KUBERNETES
        article: '5.2: NET_RAW capability'
        cure: 'set securityContext.capabilities.drop: [NET_RAW], or [ALL], in every container'
    - name: adds-no-net-raw
      requirement:
        expression: 'pod.containers.all(c, !("NET_RAW" in c.capabilitiesAdded))'
      clause:
        text: Containers do not get raw sockets back.
        regulation: CIS-KUBERNETES
        article: '5.2: added capabilities'
        cure: leave NET_RAW out of securityContext.capabilities.add
