apiVersion: v1
kind: Service
metadata:
  name: node
spec:
  clusterIP: None
  # Nodes that are not ready are published too: gateways detect unreachable nodes themselves.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: node
  ports:
    - {name: links, port: 7001}
    - {name: metrics, port: 9464}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: node
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
spec:
  serviceName: node
  replicas: 3
  podManagementPolicy: Parallel
  # A restarted node is ready at once, but needs time to catch up before the next one restarts.
  minReadySeconds: 60
  selector:
    matchLabels:
      app.kubernetes.io/name: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: node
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
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: node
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
        - name: node
          image: nasgate
          args:
            - node
            - --id=$(POD_NAME)
            - --data=/var/lib/nasgate
            - --listen=[$(POD_IP)]:7001
            - --advertise=$(POD_NAME).node.$(POD_NAMESPACE).svc:7001
            - --control=etcd=http://etcd-0.etcd:2379,http://etcd-1.etcd:2379,http://etcd-2.etcd:2379
            - --metrics-port=9464
          # A variable rather than an argument, because commands run by `kubectl exec` need it too.
          env:
            - {name: NASGATE_SECRET_FILE, value: /run/nasgate/secret}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: links, containerPort: 7001}
            - {name: metrics, containerPort: 9464}
          # At startup the node reads its journal before it responds.
          startupProbe:
            tcpSocket: {port: links}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            tcpSocket: {port: links}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            tcpSocket: {port: links}
            periodSeconds: 5
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext: *careful
          volumeMounts:
            - {name: data, mountPath: /var/lib/nasgate}
            - {name: secret, mountPath: /run/nasgate, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: given
          secret: {secretName: nasgate, defaultMode: 0440}
        - name: secret
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
