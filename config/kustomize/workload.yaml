# Where a Workload has what kustomize knows of a Deployment. Name a copy of this file under `configurations` in kustomization.yaml (docs/resources.md).
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/containers/env/valueFrom/configMapKeyRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/initContainers/env/valueFrom/configMapKeyRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/containers/envFrom/configMapRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/initContainers/envFrom/configMapRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/volumes/configMap/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/volumes/projected/sources/configMap/name }
  - kind: Secret
    fieldSpecs:
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/containers/env/valueFrom/secretKeyRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/initContainers/env/valueFrom/secretKeyRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/containers/envFrom/secretRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/initContainers/envFrom/secretRef/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/volumes/secret/secretName }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/volumes/projected/sources/secret/name }
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/imagePullSecrets/name }
  - kind: ServiceAccount
    fieldSpecs:
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/serviceAccountName }
  - kind: PersistentVolumeClaim
    fieldSpecs:
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/volumes/persistentVolumeClaim/claimName }
  - kind: PriorityClass
    fieldSpecs:
      - { group: enc.metanode.io, kind: Workload, path: spec/template/spec/priorityClassName }
  - group: enc.metanode.io
    kind: Workload
    fieldSpecs:
      - { kind: HorizontalPodAutoscaler, path: spec/scaleTargetRef/name }
commonLabels:
  - { group: enc.metanode.io, kind: Workload, path: spec/template/metadata/labels, create: true }
templateLabels:
  - { group: enc.metanode.io, kind: Workload, path: spec/template/metadata/labels, create: true }
commonAnnotations:
  - { group: enc.metanode.io, kind: Workload, path: spec/template/metadata/annotations, create: true }
replicas:
  - { group: enc.metanode.io, kind: Workload, path: spec/replicas, create: true }
