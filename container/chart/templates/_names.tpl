{{/* Templates whose argument is a list take the root context as its first item. */}}

{{- define "nasgate.name" -}}
{{ contains "nasgate" .Release.Name | ternary .Release.Name (print .Release.Name "-nasgate") }}
{{- end }}

{{/* (list $ VOLUME) */}}
{{- define "nasgate.service" -}}
{{ include "nasgate.name" (first .) }}{{ if ne (last .) "files" }}-{{ last . }}{{ end }}
{{- end }}

{{- define "nasgate.gateways" -}}
{{ include "nasgate.name" . }}-gateway.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "nasgate.csiNamespace" -}}
{{ .Values.csi.node.namespace | default (print .Release.Namespace "-csi") }}
{{- end }}

{{/* The names of the data nodes, with commas. */}}
{{- define "nasgate.nodes" -}}
{{ range $at := until (int .Values.node.replicas) }}{{ if $at }},{{ end }}{{ include "nasgate.name" $ }}-node-{{ $at }}{{ end }}
{{- end }}

{{/* Empty for an existing etcd without TLS. */}}
{{- define "nasgate.etcdSecret" -}}
{{ if .Values.etcd.tlsSecret }}{{ .Values.etcd.tlsSecret }}{{ else if not .Values.etcd.endpoints }}{{ include "nasgate.name" . }}-etcd{{ end }}
{{- end }}

{{/* (list $ ORDINAL) */}}
{{- define "nasgate.etcdHost" -}}
{{ $name := include "nasgate.name" (first .) }}{{ $name }}-etcd-{{ last . }}.{{ $name }}-etcd
{{- end }}

{{/* (list $ COMPONENT) */}}
{{- define "nasgate.selector" -}}
app.kubernetes.io/name: nasgate
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* (list $ COMPONENT): name, namespace and labels of a component's objects. */}}
{{- define "nasgate.metadata" -}}
name: {{ include "nasgate.name" (first .) }}-{{ last . }}
namespace: {{ eq (last .) "csi-node" | ternary (include "nasgate.csiNamespace" (first .)) (first .).Release.Namespace }}
labels: {{- include "nasgate.selector" . | nindent 2 }}
{{- end }}
