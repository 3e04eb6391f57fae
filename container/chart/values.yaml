# The guide is docs/start/kubernetes.md.

image:
  # Where you have pushed the image. Required.
  repository: ""
  # The version of the chart's program if empty. "latest" is refused.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets. They must exist in the namespace of the node plugin too.
  pullSecrets: []

# A Secret whose key "secret" has the output of `openssl rand -hex 32`. If empty, the chart creates one.
existingSecret: ""

# The family of the pods' first addresses: IPv4 or IPv6.
ipFamily: IPv4

# Each volume has a Service and a StorageClass. One gateway serves it at a time.
volumes:
  files:
    # A number of copies, or k+m such as 4+2. It spreads the volume over all nodes, which cannot be undone.
    protection: ""
    storageClass:
      # The name of the Service if empty.
      name: ""
      default: false
      reclaimPolicy: Delete
      # mode, uid, gid, maxFiles and onDelete. Kubernetes does not let them change later.
      parameters: {}
      mountOptions: []

# The Services of the volumes.
service:
  type: ClusterIP
  annotations: {}

# The Service of the console and the API.
console:
  type: ClusterIP
  # A Secret of the type kubernetes.io/tls, for the name that people use. Without one, browsers warn about the certificate.
  tlsSecret: ""
  annotations: {}

gateway:
  replicas: 2
  # Seconds until the pod of an unreachable machine is replaced.
  replaceAfterSeconds: 20
  # For the gateway's copy of the metadata, its audit trail and its log.
  cacheSize: 20Gi
  # As in the configuration file. Claims need no export and no share.
  settings:
    exports: []
    shares: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

node:
  # 3 or more; 2 with a witness; 1 for a trial. Each needs a machine of its own.
  replicas: 3
  # Local disks are best. Neither value can be changed later.
  storageClass: ""
  size: 100Gi
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

# Votes beside two nodes, and stores no content.
witness:
  enabled: false
  storageClass: ""
  size: 10Gi
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []

etcd:
  # URLs of an existing etcd. If there are none, the chart runs its own.
  endpoints: []
  # A Secret with ca.crt, tls.crt and tls.key. If empty, the chart creates one for its own etcd.
  tlsSecret: ""
  # 1, 3 or 5. It cannot be changed later.
  replicas: 3
  image: gcr.io/etcd-development/etcd:v3.5.21
  storageClass: ""
  size: 8Gi
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  tolerations: []

csi:
  # The node plugin also makes failovers fast.
  enabled: true
  # A second release in a cluster needs another name and another lockRelayPort.
  driverName: csi.nasgate.io
  controller:
    provisionerImage: registry.k8s.io/sig-storage/csi-provisioner:v5.3.0
    resizerImage: registry.k8s.io/sig-storage/csi-resizer:v1.14.0
    # Runs if the cluster has the VolumeSnapshot API.
    snapshotterImage: registry.k8s.io/sig-storage/csi-snapshotter:v8.3.0
    resources:
      requests: {cpu: 10m, memory: 128Mi}
      limits: {memory: 512Mi}
    nodeSelector: {}
    tolerations: []
  node:
    # An existing namespace that admits privileged pods. If empty, the chart creates one: that of the release, with "-csi".
    namespace: ""
    kubeletDirectory: /var/lib/kubelet
    # Gateways connect to this port of every machine.
    lockRelayPort: 29049
    env: []
    # A failover waits for the plugin, so it must get its turn on a busy machine.
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    nodeSelector: {}
    tolerations:
      - operator: Exists

networkPolicy:
  enabled: true
  # Networks that may reach NFS. They must cover all addresses of the machines. If there are none, the gateway alone decides.
  nfsClients: []

monitoring:
  # For the Prometheus Operator. The pods have prometheus.io annotations in any case.
  podMonitor: false
  labels: {}
