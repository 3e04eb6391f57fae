{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "nasgate.metadata" (list . "node") | nindent 2 }}
spec:
  podSelector: {{- include "nasgate.anyOf" (list . "node" "witness" "etcd") | nindent 4 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {{- include "nasgate.anyOf" (list . "gateway" "node" "witness" "etcd") | nindent 12 }}
    - ports: [{port: 9464}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "nasgate.metadata" (list . "gateway") | nindent 2 }}
spec:
  podSelector: {{- include "nasgate.anyOf" (list . "gateway") | nindent 4 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {{- include "nasgate.anyOf" (list . "gateway" "node" "witness") | nindent 12 }}
    - ports: [{port: 445}, {port: 8443}, {port: 9464}]
    - ports: [{port: 2049}, {port: 111}, {port: 2049, protocol: UDP}, {port: 111, protocol: UDP}]
      {{- with .Values.networkPolicy.nfsClients }}
      from:
        {{- range . }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
      {{- end }}
{{- end }}
