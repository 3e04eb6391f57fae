{{- if .Values.csi.enabled }}
{{- $controller := list . "csi-controller" }}
{{- $values := .Values.csi.controller }}
{{- $sidecars := list "provisioner" "resizer" }}
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: {{ .Values.csi.driverName }}
spec:
  attachRequired: false
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent]
{{- if .Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1" }}
{{- $sidecars = append $sidecars "snapshotter" }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: {{ include "nasgate.name" . }}
driver: {{ .Values.csi.driverName }}
deletionPolicy: Delete
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "nasgate.metadata" $controller | nindent 2 }}
---
{{ include "nasgate.role" (list . "csi-controller" "" "volumes") }}
rules:
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, update]}
  - {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [list, watch, create, update, patch]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses, csinodes, volumeattributesclasses], verbs: [get, list, watch]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots, volumesnapshotclasses], verbs: [get, list, watch]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents], verbs: [get, list, watch, update, patch]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents/status], verbs: [update, patch]}
---
{{ include "nasgate.role" (list . "csi-controller" .Release.Namespace "election") }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, delete]}
---
{{ include "nasgate.role" (list . "csi-controller" (include "nasgate.csiNamespace" .) "machines") }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [list, watch]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "nasgate.metadata" $controller | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "nasgate.selector" $controller | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nasgate.selector" $controller | nindent 8 }}
      annotations: {kubectl.kubernetes.io/default-container: controller}
    spec:
      {{- include "nasgate.pod" (list . $values) | nindent 6 }}
      {{- include "nasgate.replaced" (list . $values) | nindent 6 }}
      serviceAccountName: {{ include "nasgate.name" . }}-csi-controller
      securityContext: {{- include "nasgate.user" . | nindent 8 }}
      # Only these see the cluster's secret. The controller gets a token for claims.
      initContainers:
        {{- include "nasgate.copySecrets" . | nindent 8 }}
        - name: credentials
          {{- include "nasgate.image" . | nindent 10 }}
          args: [csi, credentials, /run/credentials/credentials, --secret-file=/run/nasgate/secret]
          {{- include "nasgate.restricted" . | nindent 10 }}
          volumeMounts:
            - {name: credentials, mountPath: /run/credentials}
            {{- include "nasgate.secretMounts" . | nindent 12 }}
      containers:
        - name: controller
          {{- include "nasgate.image" . | nindent 10 }}
          args:
            - csi
            - controller
            - --socket=/csi/csi.sock
            - --driver-name={{ .Values.csi.driverName }}
            - --server=https://{{ include "nasgate.gateways" . }}:8443
            - --credentials=/run/credentials/credentials
            - --node-namespace={{ include "nasgate.csiNamespace" . }}
          env: {{- include "nasgate.env" . | nindent 12 }}
          resources: {{ toJson $values.resources }}
          {{- include "nasgate.restricted" . | nindent 10 }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: credentials, mountPath: /run/credentials, readOnly: true}
            - {name: tmp, mountPath: /tmp}
        {{- range $sidecars }}
        - name: {{ . }}
          image: {{ print . "Image" | get $values | quote }}
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=60s
            - --retry-interval-max=30s
            {{- if eq . "resizer" }}
            - --handle-volume-inuse-error=false
            {{- end }}
          resources: {{ toJson $values.resources }}
          {{- include "nasgate.restricted" $ | nindent 10 }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
        {{- end }}
      volumes:
        - {name: socket, emptyDir: {}}
        - {name: credentials, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
        {{- include "nasgate.secretVolumes" . | nindent 8 }}
{{- end }}
