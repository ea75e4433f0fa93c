# Kubernetes Pod Security Standards, Baseline (v1.38). Windows and Linux. Pods with hostUsers: false are held to it like others:
# procMount: Unmasked is refused, which Pod Security Admission allows them.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: pod-security-baseline
spec:
  description: Prevents known privilege escalations.
  enforcement: pre-scheduling
  violationAction: reject_workload
  rules:
    - name: host-process
      requirement:
        expression: 'pod.containers.all(c, !c.hostProcess)'
      clause:
        text: Windows pods must not run HostProcess containers.
        regulation: KUBERNETES-PSS
        article: 'Baseline: HostProcess'
        cure: leave securityContext.windowsOptions.hostProcess out
    - name: host-namespaces
      requirement:
        expression: '!pod.hostNamespaces'
      clause:
        text: Sharing the host namespaces must be disallowed.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Host Namespaces'
        cure: 'leave hostNetwork, hostPID, hostIPC and hostCgroupNamespace out'
    - name: privileged-containers
      requirement:
        expression: 'pod.containers.all(c, !c.privileged)'
      clause:
        text: Privileged pods disable most security mechanisms and must be disallowed.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Privileged Containers'
        cure: leave securityContext.privileged out
    - name: capabilities
      requirement:
        expression: 'pod.containers.all(c, c.capabilitiesAdded.all(a, a in ["AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"]))'
      clause:
        text: Adding capabilities beyond the default set must be disallowed.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Capabilities'
        cure: add only capabilities of the default set
    - name: host-path-volumes
      requirement:
        expression: '!("hostPath" in pod.volumeTypes)'
      clause:
        text: HostPath volumes must be forbidden.
        regulation: KUBERNETES-PSS
        article: 'Baseline: HostPath Volumes'
        cure: 'use a PersistentVolumeClaim, emptyDir, configMap or secret'
    - name: host-ports
      requirement:
        expression: 'pod.containers.all(c, size(c.hostPorts) == 0)'
      clause:
        text: HostPorts should be disallowed entirely or restricted to a known list.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Host Ports'
        cure: leave hostPort out and use a Service
    - name: host-probes
      requirement:
        expression: 'pod.containers.all(c, size(c.probeHosts) == 0)'
      clause:
        text: The host field in probes and lifecycle hooks must be disallowed.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Host Probes / Lifecycle Hooks'
        cure: leave host out of probes and hooks
    - name: app-armor
      requirement:
        expression: 'pod.containers.all(c, c.appArmorProfile in ["", "RuntimeDefault", "Localhost"])'
      clause:
        text: Overriding or disabling the default AppArmor profile must be prevented.
        regulation: KUBERNETES-PSS
        article: 'Baseline: AppArmor'
        cure: use RuntimeDefault or Localhost
    - name: se-linux
      requirement:
        expression: 'pod.containers.all(c, c.seLinuxType in ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"] && c.seLinuxUser == "" && c.seLinuxRole == "")'
      clause:
        text: 'Setting the SELinux type is restricted, and setting a custom SELinux user or role option is forbidden.'
        regulation: KUBERNETES-PSS
        article: 'Baseline: SELinux'
        cure: leave seLinuxOptions out
    - name: proc-mount
      requirement:
        expression: 'pod.containers.all(c, c.procMount in ["", "Default"])'
      clause:
        text: 'The default /proc masks are set up to reduce attack surface, and should be required.'
        regulation: KUBERNETES-PSS
        article: 'Baseline: /proc Mount Type'
        cure: leave procMount out
    - name: seccomp
      requirement:
        expression: 'pod.containers.all(c, c.seccompProfile in ["", "RuntimeDefault", "Localhost"])'
      clause:
        text: The seccomp profile must not be set to anything but RuntimeDefault or Localhost.
        regulation: KUBERNETES-PSS
        article: 'Baseline: Seccomp'
        cure: use RuntimeDefault
    - name: sysctls
      requirement:
        expression: 'pod.sysctls.all(s, s in ["kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_unprivileged_port_start", "net.ipv4.tcp_syncookies", "net.ipv4.ping_group_range", "net.ipv4.ip_local_reserved_ports", "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout", "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem", "net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"])'
      clause:
        text: 'Sysctls can disable security mechanisms or affect all containers on a host, and should be disallowed except for an allowed safe subset.'
        regulation: KUBERNETES-PSS
        article: 'Baseline: Sysctls'
        cure: 'leave securityContext.sysctls out, or use safe ones'
