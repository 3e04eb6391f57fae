{{- /* Clients use UDP to ask the port mapper, and to report their reboots. */}}
{{- define "nasgate.ports" -}}
- {name: nfs, port: 2049, protocol: TCP}
- {name: smb, port: 445, protocol: TCP}
- {name: portmap, port: 111, protocol: TCP}
- {name: nfs-udp, port: 2049, protocol: UDP}
- {name: portmap-udp, port: 111, protocol: UDP}
{{- end }}

{{- range $volume, $values := .Values.volumes }}
{{- $service := include "nasgate.service" (list $ $volume) }}
---
# It has no selector: the owner of the volume writes the endpoint. It outlives the release, because mounts have its address.
apiVersion: v1
kind: Service
metadata:
  name: {{ $service }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "nasgate.selector" (list $ "volume") | nindent 4 }}
    nasgate.io/volume: {{ quote $volume }}
  annotations: {{ merge (dict "helm.sh/resource-policy" "keep") $.Values.service.annotations | toJson }}
spec:
  type: {{ $.Values.service.type }}
  ipFamilies: [{{ $.Values.ipFamily }}]
  {{- if ne $.Values.service.type "ClusterIP" }}
  # Otherwise clients from outside would get the address of a machine, and with it access to all claims.
  externalTrafficPolicy: Local
  {{- end }}
  ports: {{- include "nasgate.ports" $ | nindent 4 }}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: {{ $service }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "nasgate.selector" (list $ "volume") | nindent 4 }}
    nasgate.io/volume: {{ quote $volume }}
    kubernetes.io/service-name: {{ $service }}
    endpointslice.kubernetes.io/managed-by: nasgate.io
addressType: {{ $.Values.ipFamily }}
ports: {{- include "nasgate.ports" $ | nindent 2 }}
{{- if $.Values.csi.enabled }}
{{- $class := $values.storageClass | default dict }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ $class.name | default $service | quote }}
  annotations: {storageclass.kubernetes.io/is-default-class: {{ $class.default | default false | quote }}}
provisioner: {{ $.Values.csi.driverName }}
allowVolumeExpansion: true
reclaimPolicy: {{ $class.reclaimPolicy | default "Delete" }}
mountOptions: {{ $class.mountOptions | default list | toJson }}
parameters:
  volume: {{ quote $volume }}
  server: {{ $service }}.{{ $.Release.Namespace }}.svc
  {{- range $key, $value := $class.parameters }}
  {{ $key }}: {{ kindIs "string" $value | ternary $value (int64 $value) | quote }}
  {{- end }}
{{- end }}
{{- end }}
