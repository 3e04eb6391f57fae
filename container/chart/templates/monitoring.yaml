{{- if .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "nasgate.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  selector: {{- include "nasgate.anyOf" (list . "gateway" "node" "witness") | nindent 4 }}
  podMetricsEndpoints: [{port: metrics}]
{{- end }}
