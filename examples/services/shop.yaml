# An ordinary Service whose calls the chain shares among its pods (docs/services.md).
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
  namespace: shop
spec:
  replicas: 2
  selector:
    matchLabels: { app: api }
  template:
    metadata:
      labels: { app: api }
    spec:
      automountServiceAccountToken: false
      # Not on a node that only says that it runs pods.
      nodeSelector: { enc.metanode.io/runtime: real }
      containers:
        - name: api
          image: enc.local/demo:1
          imagePullPolicy: IfNotPresent
          securityContext: { capabilities: { drop: [NET_RAW] } }
          ports: [{ name: web, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /healthz, port: web } }
          resources: { requests: { cpu: 10m, memory: 16Mi } }
---
apiVersion: v1
kind: Service
metadata:
  name: api
  namespace: shop
  annotations:
    # Instead of spec.selector.
    enc.metanode.io/endpoints: app=api
spec:
  ports:
    - { name: http, port: 80, targetPort: web }
