# Kubernetes Pod Security Standards, Restricted (v1.38): apply it together with pod-security-baseline, which it builds on. Pods with hostUsers: false are held
# to it like others. Three rules are about Linux alone: pods with the nodeSelector kubernetes.io/os: windows cannot have what they ask for.
# On a network with protocol version 1, leave the last rule out.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: pod-security-restricted
spec:
  description: Pod hardening, on top of pod-security-baseline.
  enforcement: pre-scheduling
  violationAction: reject_workload
  rules:
    - name: volume-types
      requirement:
        expression: 'pod.volumeTypes.all(v, v in ["configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected", "secret"])'
      clause:
        text: 'The Restricted policy only permits configMap, csi, downwardAPI, emptyDir, ephemeral, image, persistentVolumeClaim, projected and secret volumes.'
        regulation: KUBERNETES-PSS
        article: 'Restricted: Volume Types'
        cure: use one of the permitted kinds of volume
    - name: privilege-escalation
      requirement:
        expression: '("kubernetes.io/os" in pod.nodeSelector && pod.nodeSelector["kubernetes.io/os"] == "windows") || pod.containers.all(c, !c.allowPrivilegeEscalation)'
      clause:
        text: Privilege escalation (such as via set-user-ID or set-group-ID file mode) should not be allowed.
        regulation: KUBERNETES-PSS
        article: 'Restricted: Privilege Escalation'
        cure: 'set securityContext.allowPrivilegeEscalation: false; for Windows, set nodeSelector kubernetes.io/os: windows instead'
    - name: running-as-non-root
      requirement:
        expression: 'pod.containers.all(c, c.runAsNonRoot)'
      clause:
        text: Containers must be required to run as non-root users.
        regulation: KUBERNETES-PSS
        article: 'Restricted: Running as Non-root'
        cure: 'set securityContext.runAsNonRoot: true'
    - name: running-as-non-root-user
      requirement:
        expression: 'pod.containers.all(c, c.runAsUser != 0)'
      clause:
        text: Containers must not set runAsUser to 0.
        regulation: KUBERNETES-PSS
        article: 'Restricted: Running as Non-root user'
        cure: 'set securityContext.runAsUser to another user than 0, or leave it out'
    - name: seccomp
      requirement:
        expression: '("kubernetes.io/os" in pod.nodeSelector && pod.nodeSelector["kubernetes.io/os"] == "windows") || pod.containers.all(c, c.seccompProfile in ["RuntimeDefault", "Localhost"])'
      clause:
        text: The seccomp profile must be explicitly set to one of the allowed values.
        regulation: KUBERNETES-PSS
        article: 'Restricted: Seccomp'
        cure: 'set securityContext.seccompProfile.type: RuntimeDefault; for Windows, set nodeSelector kubernetes.io/os: windows instead'
    - name: capabilities
      requirement:
        expression: '("kubernetes.io/os" in pod.nodeSelector && pod.nodeSelector["kubernetes.io/os"] == "windows") || pod.containers.all(c, "ALL" in c.capabilitiesDropped && c.capabilitiesAdded.all(a, a == "NET_BIND_SERVICE"))'
      clause:
        text: 'Containers must drop ALL capabilities, and are only permitted to add back NET_BIND_SERVICE.'
        regulation: KUBERNETES-PSS
        article: 'Restricted: Capabilities'
        cure: 'set securityContext.capabilities.drop: [ALL]; for Windows, set nodeSelector kubernetes.io/os: windows instead'
    - name: cgroup-options
      requirement:
        expression: 'pod.containers.all(c, !c.writableCgroups)'
      clause:
        text: Containers must not mount their control groups writable.
        regulation: KUBERNETES-PSS
        article: 'Restricted: Cgroup Options'
        cure: 'leave securityContext.cgroupOptions out, or set its mountMode: ReadOnly'
