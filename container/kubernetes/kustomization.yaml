# kubectl apply -k container/kubernetes, after: openssl rand -hex 32 > container/kubernetes/secret
# What readiness means here, and how to update: docs/start/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: nasgate
resources:
  - namespace.yaml
  - etcd.yaml
  - node.yaml
  - gateway.yaml
images:
  - name: nasgate
    newName: nasgate
    newTag: latest
secretGenerator:
  - name: nasgate
    files: [secret]
# A different secret means a different cluster, so the name must not change automatically.
generatorOptions:
  disableNameSuffixHash: true
labels:
  - pairs:
      app.kubernetes.io/part-of: nasgate
    includeTemplates: true
