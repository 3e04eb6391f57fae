{{- define "nasgate.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* (list $ VALUES): what all pods have. The variables of service links would be read as settings. */}}
{{- define "nasgate.pod" -}}
enableServiceLinks: false
nodeSelector: {{ merge dict (last .).nodeSelector (dict "kubernetes.io/os" "linux") | toJson }}
{{- with (first .).Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* (list $ VALUES): the tolerations of a pod without a disk. Kubernetes would wait five minutes for its machine. */}}
{{- define "nasgate.replaced" -}}
tolerations:
  {{- range $taint := list "unreachable" "not-ready" }}
  - key: node.kubernetes.io/{{ $taint }}
    operator: Exists
    effect: NoExecute
    tolerationSeconds: {{ (first $).Values.gateway.replaceAfterSeconds }}
  {{- end }}
  {{- range (last .).tolerations }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* (list $ COMPONENT…): no two pods of these components share a machine. */}}
{{- define "nasgate.apart" -}}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {{- include "nasgate.anyOf" . | nindent 10 }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: topology.kubernetes.io/zone
          labelSelector: {{- include "nasgate.anyOf" . | nindent 12 }}
{{- end }}

{{/* (list $ COMPONENT…) */}}
{{- define "nasgate.anyOf" -}}
matchLabels: {app.kubernetes.io/name: nasgate, app.kubernetes.io/instance: {{ (first .).Release.Name }}}
matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ rest . | toJson }}}]
{{- end }}

{{/* (list $ COMPONENT…): one of their pods may be missing. */}}
{{- define "nasgate.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "nasgate.metadata" (slice . 0 2) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {{- include "nasgate.anyOf" . | nindent 4 }}
{{- end }}

{{- define "nasgate.user" -}}
runAsNonRoot: true
runAsUser: 1654
runAsGroup: 1654
fsGroup: 1654
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "nasgate.restricted" -}}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{- define "nasgate.env" -}}
- {name: NASGATE_LOG_OUTPUT, value: stdout}
- {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
- {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
{{- end }}

{{/* Variables rather than arguments, because commands run by `kubectl exec` need them too. */}}
{{- define "nasgate.clusterEnv" -}}
{{- $own := list }}
{{- range until (int .Values.etcd.replicas) }}
{{- $own = printf "https://%s:2379" (include "nasgate.etcdHost" (list $ .)) | append $own }}
{{- end -}}
{{ include "nasgate.env" . }}
- {name: NASGATE_SECRET_FILE, value: /run/nasgate/secret}
- {name: NASGATE_CONTROL, value: {{ .Values.etcd.endpoints | default $own | join "," | print "etcd=" | quote }}}
{{- if include "nasgate.etcdSecret" . }}
- {name: NASGATE_CONTROL_CA, value: /run/nasgate/ca.crt}
- {name: NASGATE_CONTROL_CERT, value: /run/nasgate/tls.crt}
- {name: NASGATE_CONTROL_KEY, value: /run/nasgate/tls.key}
{{- end }}
{{- end }}

{{/* Nasgate refuses a secret that others can read, and a mounted Secret is readable by the group. */}}
{{- define "nasgate.copySecrets" -}}
- name: secrets
  {{- include "nasgate.image" . | nindent 2 }}
  command: [sh, -c, install -m 0400 /run/given/* /run/nasgate]
  {{- include "nasgate.restricted" . | nindent 2 }}
  volumeMounts:
    - {name: given, mountPath: /run/given, readOnly: true}
    - {name: secrets, mountPath: /run/nasgate}
{{- end }}

{{- define "nasgate.secretVolumes" -}}
- name: given
  projected:
    defaultMode: 288 # 0440
    sources:
      - secret:
          name: {{ .Values.existingSecret | default (include "nasgate.name" .) }}
          items: [{key: secret, path: secret}]
      {{- with include "nasgate.etcdSecret" . }}
      - secret: {name: {{ . }}}
      {{- end }}
- {name: secrets, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
- {name: tmp, emptyDir: {sizeLimit: 64Mi}}
{{- end }}

{{- define "nasgate.secretMounts" -}}
- {name: secrets, mountPath: /run/nasgate, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end }}

{{/* VALUES. Kubernetes keeps these claims when their StatefulSet is deleted. */}}
{{- define "nasgate.disk" -}}
volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .storageClass }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources: {requests: {storage: {{ .size }}}}
{{- end }}

{{/* (list $ COMPONENT NAMESPACE PURPOSE): a Role, or without a namespace a ClusterRole, for the component. Its rules follow. */}}
{{- define "nasgate.role" -}}
{{- $account := include "nasgate.metadata" (slice . 0 2) | fromYaml }}
{{- $space := index . 2 }}
{{- $kind := empty $space | ternary "ClusterRole" "Role" }}
{{- $name := printf "%s-%s-%s" (first .).Release.Namespace $account.name (index . 3) -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {name: {{ $name }}{{ with $space }}, namespace: {{ . }}{{ end }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $account.name }}, namespace: {{ $account.namespace }}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {name: {{ $name }}{{ with $space }}, namespace: {{ . }}{{ end }}}
{{- end }}
