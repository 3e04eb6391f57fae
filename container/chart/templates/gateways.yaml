{{- $name := print (include "nasgate.name" .) "-gateway" }}
{{- $gateway := list . "gateway" }}
{{- $slices := list }}
{{- $services := list }}
{{- range $volume, $_ := .Values.volumes }}
{{- $slices = include "nasgate.service" (list $ $volume) | append $slices }}
{{- $services = printf "%s=%s.%s" $volume (last $slices) $.Release.Namespace | append $services }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "nasgate.metadata" $gateway | nindent 2 }}
---
{{ include "nasgate.role" (list . "gateway" .Release.Namespace "endpoints") }}
rules:
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], resourceNames: {{ toJson $slices }}, verbs: [get, update]}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "nasgate.metadata" $gateway | nindent 2 }}
data:
  nasgate.json: {{ toJson .Values.gateway.settings | quote }}
---
# For the other pods of the release.
apiVersion: v1
kind: Service
metadata: {{- include "nasgate.metadata" $gateway | nindent 2 }}
spec:
  selector: {{- include "nasgate.selector" $gateway | nindent 4 }}
  ports:
    - {name: https, port: 8443}
    - {name: readiness, port: 9000}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "nasgate.metadata" (list . "console") | nindent 2 }}
  annotations: {{ toJson .Values.console.annotations }}
spec:
  type: {{ .Values.console.type }}
  selector: {{- include "nasgate.selector" $gateway | nindent 4 }}
  sessionAffinity: ClientIP
  ports:
    - {name: https, port: 8443}
---
{{ include "nasgate.budget" $gateway }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "nasgate.metadata" $gateway | nindent 2 }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  # One may be missing, because there need not be a machine for a further pod.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 1}
  # Clients have found one owner before they must find the next.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "nasgate.selector" $gateway | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nasgate.selector" $gateway | nindent 8 }}
      annotations:
        checksum/settings: {{ toJson .Values.gateway.settings | sha256sum }}
        kubectl.kubernetes.io/default-container: gateway
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      {{- include "nasgate.pod" (list . .Values.gateway) | nindent 6 }}
      {{- include "nasgate.replaced" (list . .Values.gateway) | nindent 6 }}
      {{- include "nasgate.apart" $gateway | nindent 6 }}
      serviceAccountName: {{ $name }}
      securityContext:
        {{- include "nasgate.user" . | nindent 8 }}
        # Lets SMB and the port mapper bind their standard ports without root.
        sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
      initContainers: {{- include "nasgate.copySecrets" . | nindent 8 }}
      containers:
        - name: gateway
          {{- include "nasgate.image" . | nindent 10 }}
          args:
            - serve
            - --id=$(POD_NAME)
            - --config=/etc/nasgate/nasgate.json
            - --listen=$(POD_IP)
            - --smb-port=445
            - --smb-multichannel=false
            - --portmap=true
            - --ready-port=9000
            - --metrics-port=9464
            - --replicas={{ eq (int .Values.node.replicas) 1 | ternary 1 3 }}
            - --kubernetes-services={{ join "," $services }}
            - --hosts-by-name=true
            {{- if .Values.console.tlsSecret }}
            - --https-cert=/run/console/tls.crt
            - --https-key=/run/console/tls.key
            {{- end }}
            {{- if .Values.csi.enabled }}
            - --lock-relay-port={{ .Values.csi.node.lockRelayPort }}
            {{- end }}
          env: {{- include "nasgate.clusterEnv" . | nindent 12 }}
          ports:
            - {name: https, containerPort: 8443}
            - {name: readiness, containerPort: 9000}
            - {name: metrics, containerPort: 9464}
          # It responds while etcd is unreachable too.
          livenessProbe:
            httpGet: {path: /live, port: readiness}
            timeoutSeconds: 5
            failureThreshold: 9
          readinessProbe:
            httpGet: {path: /caught-up, port: readiness}
            periodSeconds: 3
            timeoutSeconds: 3
          resources: {{ toJson .Values.gateway.resources }}
          {{- include "nasgate.restricted" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/nasgate}
            - {name: settings, mountPath: /etc/nasgate, readOnly: true}
            {{- if .Values.console.tlsSecret }}
            - {name: console, mountPath: /run/console, readOnly: true}
            {{- end }}
            {{- include "nasgate.secretMounts" . | nindent 12 }}
      volumes:
        - {name: data, emptyDir: {sizeLimit: {{ .Values.gateway.cacheSize }}}}
        - {name: settings, configMap: {name: {{ $name }}}}
        {{- with .Values.console.tlsSecret }}
        - {name: console, secret: {secretName: {{ quote . }} }}
        {{- end }}
        {{- include "nasgate.secretVolumes" . | nindent 8 }}
