{{- /* Each is created once, and outlives the release like the disks. Another secret would be another cluster. */}}
{{- $name := include "nasgate.name" . }}
{{- $space := .Release.Namespace }}
{{- if not .Values.existingSecret }}
{{- $kept := lookup "v1" "Secret" $space $name }}
{{- if and (not $kept) (lookup "v1" "PersistentVolumeClaim" $space (printf "data-%s-node-0" $name)) }}
{{- fail (printf "the disks of an earlier release exist, but not its Secret %s: set existingSecret, or delete their claims" $name) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $space }}
  annotations: {helm.sh/resource-policy: keep}
immutable: true
data: {{ $kept.data | default (dict "secret" (randBytes 32 | sha256sum | b64enc)) | toJson }}
{{- end }}
{{- if not (or .Values.etcd.endpoints .Values.etcd.tlsSecret) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-etcd
  namespace: {{ $space }}
  annotations: {helm.sh/resource-policy: keep}
immutable: true
{{- with lookup "v1" "Secret" $space (print $name "-etcd") }}
data: {{ toJson .data }}
{{- else }}
{{- $hosts := list }}
{{- range until 5 }}{{ $hosts = include "nasgate.etcdHost" (list $ .) | append $hosts }}{{ end }}
{{- /* The authority signs only this certificate, and its key is not kept. Nothing renews them, so they do not expire in practice. */}}
{{- $authority := genCA "nasgate etcd authority" 36500 }}
{{- $certificate := genSignedCert "nasgate etcd" nil $hosts 36500 $authority }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
{{- end }}
