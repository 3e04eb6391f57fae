# Clients mount this one. A gateway is ready when it serves `files`: of two, the owner is, and the standby is not.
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
    # Clients look for services, and say that they have restarted, by datagram.
    - {name: nfs-udp, port: 2049, targetPort: nfs-udp, protocol: UDP}
    - {name: portmap-udp, port: 111, targetPort: portmap-udp, protocol: UDP}
---
# The pods by their names, ready or not.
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
# Two gateways want no PodDisruptionBudget: only one of them is ever ready, so one that keeps "one available" would never let the owner go.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gateway
spec:
  serviceName: gateway
  replicas: 2
  podManagementPolicy: Parallel
  # A rolling update would wait for a standby to be ready, which it becomes when it owns.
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
      # Variables of services (NASGATE_PORT, …) look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: {type: RuntimeDefault}
        # SMB and portmap at the ports that clients expect, without root.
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
        # The program refuses a secret that others could read; what a Secret mounts, the group can.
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
            - --portmap=true
            - --ready-port=9000
            - --control=etcd=http://etcd-0.etcd:2379,http://etcd-1.etcd:2379,http://etcd-2.etcd:2379
            - --metrics-port=9464
          # Not as an argument: what `kubectl exec` runs needs it too.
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
          # It answers from the start, whether etcd does or not.
          startupProbe:
            httpGet: {path: /live, port: readiness}
            periodSeconds: 5
            failureThreshold: 12
          livenessProbe:
            httpGet: {path: /live, port: readiness}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Of this volume, and not of any: a second gateway that served another one would be sent clients of this.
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
        # The rows are a cache of what the nodes have.
        - name: data
          emptyDir: {sizeLimit: 20Gi}
        - name: given
          secret: {secretName: nasgate, defaultMode: 0440}
        - name: secret
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
