# AICPA Trust Services Criteria (2017, points of focus revised 2022): what can be told from a pod.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: soc-2
spec:
  description: Trust services criteria that a pod spec can show.
  enforcement: continuous
  violationAction: reject_workload
  rules:
    - name: cc6-1-own-identity
      requirement:
        expression: 'pod.serviceAccount != "" && pod.serviceAccount != "default"'
      clause:
        text: 'The entity implements logical access security software, infrastructure, and architectures over protected information assets.'
        regulation: SOC2
        article: CC6.1
        cure: give the pod a serviceAccountName of its own
    - name: cc6-7-transmission
      requirement:
        # kubectl exec is encrypted in any case.
        expression: 'request.operation == "CONNECT" || size(data.destinationRegions) == 0 || ("enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required")'
      clause:
        text: 'The entity restricts the transmission, movement, and removal of information and protects it during transmission.'
        regulation: SOC2
        article: CC6.7
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    - name: cc6-8-no-privilege
      requirement:
        # Pods for Windows cannot have that field.
        expression: 'pod.containers.all(c, !c.privileged && (!c.allowPrivilegeEscalation || ("kubernetes.io/os" in pod.nodeSelector && pod.nodeSelector["kubernetes.io/os"] == "windows")))'
      clause:
        text: The entity implements controls to prevent or detect and act upon the introduction of unauthorized or malicious software.
        regulation: SOC2
        article: CC6.8
        cure: 'set securityContext.allowPrivilegeEscalation: false on every container; for Windows, set nodeSelector kubernetes.io/os: windows instead'
    - name: cc8-1-authorized-changes
      requirement:
        expression: 'pod.images.all(i, i.contains("@sha256:"))'
      clause:
        text: 'The entity authorizes, designs, develops, configures, documents, tests, approves, and implements changes to infrastructure, data, software, and procedures.'
        regulation: SOC2
        article: CC8.1
        cure: 'name images by digest, as registry/app@sha256:…, so that what was approved is what runs'
    - name: a1-1-capacity
      requirement:
        expression: 'pod.containers.all(c, c.kind == "ephemeral" || (c.cpuLimitMillis > 0 && c.memoryLimitBytes > 0))'
      clause:
        text: 'The entity maintains, monitors, and evaluates current processing capacity and use of system components to manage capacity demand.'
        regulation: SOC2
        article: A1.1
        cure: state resources.limits.cpu and memory on every container
