{{ include "nasgate.budget" (list . "node" "witness") }}
{{- range $role := .Values.witness.enabled | ternary (list "node" "witness") (list "node") }}
{{- $values := get $.Values $role }}
{{- $component := list $ $role }}
---
apiVersion: v1
kind: Service
metadata: {{- include "nasgate.metadata" $component | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "nasgate.selector" $component | nindent 4 }}
  ports:
    - {name: metrics, port: 9464}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "nasgate.metadata" $component | nindent 2 }}
spec:
  serviceName: {{ include "nasgate.name" $ }}-{{ $role }}
  replicas: {{ $values.replicas | default 1 }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "nasgate.selector" $component | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nasgate.selector" $component | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: node
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      {{- include "nasgate.pod" (list $ $values) | nindent 6 }}
      {{- include "nasgate.apart" (list $ "node" "witness") | nindent 6 }}
      tolerations: {{ toJson $values.tolerations }}
      automountServiceAccountToken: false
      securityContext: {{- include "nasgate.user" $ | nindent 8 }}
      initContainers: {{- include "nasgate.copySecrets" $ | nindent 8 }}
      containers:
        - name: node
          {{- include "nasgate.image" $ | nindent 10 }}
          # The node registers its address and not its name, so that a takeover needs no DNS for it.
          args:
            - node
            - --id=$(POD_NAME)
            - --listen=[$(POD_IP)]:7001
            - --metrics-port=9464
            - {{ eq $role "witness" | ternary "--witness=true" "--location=$(POD_NAME)" }}
          env: {{- include "nasgate.clusterEnv" $ | nindent 12 }}
          ports:
            - {name: links, containerPort: 7001}
            - {name: metrics, containerPort: 9464}
          # The node reads its journal before it responds.
          startupProbe:
            tcpSocket: {port: metrics}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            tcpSocket: {port: metrics}
            failureThreshold: 6
          # Only the owners of its volumes know whether it has caught up. Until then, no other node is updated or evicted.
          readinessProbe:
            exec:
              command: [sh, -c, 'exec nasgate-health {{ include "nasgate.gateways" $ }} 9000 "/caught-up/$POD_NAME"']
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson $values.resources }}
          {{- include "nasgate.restricted" $ | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/nasgate}
            {{- include "nasgate.secretMounts" $ | nindent 12 }}
      volumes: {{- include "nasgate.secretVolumes" $ | nindent 8 }}
  {{- include "nasgate.disk" $values | nindent 2 }}
{{- end }}
