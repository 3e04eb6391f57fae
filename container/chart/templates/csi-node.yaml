{{- if .Values.csi.enabled }}
{{- $node := list . "csi-node" }}
{{- $values := .Values.csi.node }}
{{- $space := include "nasgate.csiNamespace" . }}
{{- $driver := .Values.csi.driverName }}
{{- $kubelet := $values.kubeletDirectory }}
{{- if not $values.namespace }}
# Only the node plugin is privileged. The namespace stays, because one that is being deleted would fail the next installation.
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $space }}
  labels: {pod-security.kubernetes.io/enforce: privileged}
  annotations: {helm.sh/resource-policy: keep}
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "nasgate.metadata" $node | nindent 2 }}
---
{{ include "nasgate.role" (list . "csi-node" .Release.Namespace "services") }}
rules:
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
{{ include "nasgate.role" (list . "csi-node" $space "machines") }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, patch]}
---
{{ include "nasgate.role" (list . "csi-node" "" "nodes") }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "nasgate.metadata" $node | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "nasgate.selector" $node | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nasgate.selector" $node | nindent 8 }}
      annotations: {kubectl.kubernetes.io/default-container: plugin}
    spec:
      {{- include "nasgate.pod" (list . $values) | nindent 6 }}
      tolerations: {{ toJson $values.tolerations }}
      serviceAccountName: {{ include "nasgate.name" . }}-csi-node
      priorityClassName: system-node-critical
      # Mounts belong to the network in which they were made, and must outlive this pod.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      securityContext: {runAsUser: 0, runAsGroup: 0}
      containers:
        - name: plugin
          {{- include "nasgate.image" . | nindent 10 }}
          args:
            - csi
            - node
            - --socket={{ $kubelet }}/plugins/{{ $driver }}/csi.sock
            - --driver-name={{ $driver }}
            - --node-id=$(NODE_NAME)
            - --registration-socket=/registry/{{ $driver }}-reg.sock
            - --service-namespace={{ .Release.Namespace }}
            - --lock-relay-port={{ $values.lockRelayPort }}
          env:
            {{- include "nasgate.env" . | nindent 12 }}
            {{- range $values.env }}
            - {{ toJson . }}
            {{- end }}
          readinessProbe:
            tcpSocket: {port: {{ $values.lockRelayPort }}}
            periodSeconds: 5
          resources: {{ toJson $values.resources }}
          securityContext: {privileged: true}
          volumeMounts:
            - {name: plugin, mountPath: {{ $kubelet }}/plugins/{{ $driver }}}
            - {name: pods, mountPath: {{ $kubelet }}/pods, mountPropagation: Bidirectional}
            - {name: registry, mountPath: /registry}
        - name: statd
          {{- include "nasgate.image" . | nindent 10 }}
          command: [nasgate-statd]
          resources: {requests: {cpu: 1m, memory: 16Mi}, limits: {memory: 128Mi}}
          # rpc.statd tells the kernel its state number through /proc/sys.
          securityContext: {privileged: true}
          volumeMounts:
            - {name: until-reboot, mountPath: /run}
            - {name: monitors, mountPath: /var/lib/nfs}
      volumes:
        - {name: plugin, hostPath: {path: {{ $kubelet }}/plugins/{{ $driver }}, type: DirectoryOrCreate}}
        - {name: pods, hostPath: {path: {{ $kubelet }}/pods, type: Directory}}
        - {name: registry, hostPath: {path: {{ $kubelet }}/plugins_registry, type: Directory}}
        - {name: until-reboot, hostPath: {path: /run/nasgate-statd, type: DirectoryOrCreate}}
        - {name: monitors, hostPath: {path: /var/lib/nasgate-statd, type: DirectoryOrCreate}}
{{- end }}
