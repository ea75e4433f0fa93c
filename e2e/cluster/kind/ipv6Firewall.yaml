# Patches networkPolicies.yaml for a cluster without IPv4. kube-router 2.1.0 is wrong there in two ways, which ip6tables-restore.sh mends on their way to the kernel.
spec:
  template:
    spec:
      containers:
        - name: kube-router
          args:
            - --run-router=false
            - --run-firewall=true
            - --run-service-proxy=false
            - --service-cluster-ip-range=fd00:10:97::/112
            - --iptables-sync-period=1m
            - --health-port=0
            - --metrics-port=0
            - --enable-ipv4=false
            - --enable-ipv6=true
          env: [{ name: PATH, value: '/mended:/usr/sbin:/usr/bin:/sbin:/bin' }]
          volumeMounts:
            - { name: mended, mountPath: /mended }
            - { name: shell, mountPath: /shell }
      volumes:
        - { name: mended, configMap: { name: kube-router, defaultMode: 493 } }
        - { name: shell, hostPath: { path: /usr/bin/dash } }
