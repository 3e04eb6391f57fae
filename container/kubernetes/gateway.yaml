# Clients mount this Service. A gateway is ready when it serves `files`: the owner is ready, the standby is not.
apiVersion: v1
kind: Service
metadata:
  name: nasgate
spec:
  selector:
    app.kubernetes.io/name: gateway
  ports:
    - {name: nfs, port: 2049, targetPort: nfs}
    - {name: smb, port: 445, targetPort: smb}
    - {name: portmap, port: 111, targetPort: portmap}
    # Clients use UDP for port mapper queries and NSM restart notifications.
    - {name: nfs-udp, port: 2049, targetPort: nfs-udp, protocol: UDP}
    - {name: portmap-udp, port: 111, targetPort: portmap-udp, protocol: UDP}
---
# DNS names for the pods, whether ready or not.
apiVersion: v1
kind: Service
metadata:
  name: gateway
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: gateway
  ports:
    - {name: readiness, port: 9000}
    - {name: metrics, port: 9464}
---
# No PodDisruptionBudget: only one of the two gateways is ever ready, so "one available" would block every eviction of the owner.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gateway
spec:
  serviceName: gateway
  replicas: 2
  podManagementPolicy: Parallel
  # A rolling update would wait for a standby to become ready, which happens only after a takeover.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels:
      app.kubernetes.io/name: gateway
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gateway
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      automountServiceAccountToken: false
      # Service link variables (NASGATE_PORT, …) would be read as settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: {type: RuntimeDefault}
        # Lets SMB and portmap bind their standard ports without root.
        sysctls:
          - {name: net.ipv4.ip_unprivileged_port_start, value: "0"}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: gateway
      initContainers:
        # Nasgate refuses a secret that others can read, and a mounted Secret is group-readable.
        - name: secret
          image: nasgate
          command: [install, -m, "0400", /run/given/secret, /run/nasgate/secret]
          securityContext: &careful
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: given, mountPath: /run/given, readOnly: true}
            - {name: secret, mountPath: /run/nasgate}
      containers:
        - name: gateway
          image: nasgate
          args:
            - serve
            - --id=$(POD_NAME)
            - --data=/var/lib/nasgate
            - --listen=$(POD_IP)
            - --nfs-port=2049
            - --smb-port=445
            # Clients know only the address of the Service.
            - --smb-multichannel=false
            - --portmap=true
            - --ready-port=9000
            - --control=etcd=http://etcd-0.etcd:2379,http://etcd-1.etcd:2379,http://etcd-2.etcd:2379
            - --metrics-port=9464
          # A variable rather than an argument, because commands run by `kubectl exec` need it too.
          env:
            - {name: NASGATE_SECRET_FILE, value: /run/nasgate/secret}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: nfs, containerPort: 2049}
            - {name: smb, containerPort: 445}
            - {name: portmap, containerPort: 111}
            - {name: nfs-udp, containerPort: 2049, protocol: UDP}
            - {name: portmap-udp, containerPort: 111, protocol: UDP}
            - {name: readiness, containerPort: 9000}
            - {name: metrics, containerPort: 9464}
            - {name: console, containerPort: 8443}
          # Responds from the start, even while etcd is unreachable.
          startupProbe:
            httpGet: {path: /live, port: readiness}
            periodSeconds: 5
            failureThreshold: 12
          livenessProbe:
            httpGet: {path: /live, port: readiness}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Names the volume: otherwise a gateway that serves only another volume would receive this one's clients.
          readinessProbe:
            httpGet: {path: /ready/files, port: readiness}
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 1
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext: *careful
          volumeMounts:
            - {name: data, mountPath: /var/lib/nasgate}
            - {name: secret, mountPath: /run/nasgate, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # The rows are a cache of the data on the nodes.
        - name: data
          emptyDir: {sizeLimit: 20Gi}
        - name: given
          secret: {secretName: nasgate, defaultMode: 0440}
        - name: secret
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
