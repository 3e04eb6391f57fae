{{- if not .Values.etcd.endpoints }}
{{- $name := print (include "nasgate.name" .) "-etcd" }}
{{- $etcd := list . "etcd" }}
{{- $members := list }}
{{- range until (int .Values.etcd.replicas) }}
{{- $members = printf "%s-%d=https://%s:2380" $name . (include "nasgate.etcdHost" (list $ .)) | append $members }}
{{- end }}
{{- $any := eq .Values.ipFamily "IPv6" | ternary "[::]" "0.0.0.0" }}
apiVersion: v1
kind: Service
metadata: {{- include "nasgate.metadata" $etcd | nindent 2 }}
spec:
  clusterIP: None
  # Members find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "nasgate.selector" $etcd | nindent 4 }}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
{{ include "nasgate.budget" $etcd }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "nasgate.metadata" $etcd | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.etcd.replicas }}
  podManagementPolicy: Parallel
  # DNS may give the former address of a member for this long.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "nasgate.selector" $etcd | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nasgate.selector" $etcd | nindent 8 }}
    spec:
      {{- include "nasgate.pod" (list . .Values.etcd) | nindent 6 }}
      {{- include "nasgate.apart" $etcd | nindent 6 }}
      tolerations: {{ toJson .Values.etcd.tolerations }}
      automountServiceAccountToken: false
      securityContext: {{- include "nasgate.user" . | nindent 8 }}
      containers:
        - name: etcd
          image: {{ quote .Values.etcd.image }}
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/data/etcd
            - --listen-peer-urls=https://{{ $any }}:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $name }}:2380
            - --listen-client-urls=https://{{ $any }}:2379
            - --advertise-client-urls=https://$(POD_NAME).{{ $name }}:2379
            - --listen-metrics-urls=http://{{ $any }}:2381
            - --initial-cluster={{ join "," $members }}
            - --initial-cluster-token={{ $name }}
            - --auto-compaction-retention=1h
            - --pre-vote=true
            - --enable-grpc-gateway=false
            {{- range list "" "peer-" }}
            - --{{ . }}client-cert-auth=true
            - --{{ . }}trusted-ca-file=/tls/ca.crt
            - --{{ . }}cert-file=/tls/tls.crt
            - --{{ . }}key-file=/tls/tls.key
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: health, containerPort: 2381}
          # No liveness probe: /health fails while there is no leader, which a restart does not fix.
          readinessProbe:
            httpGet: {path: /health, port: health}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.etcd.resources }}
          {{- include "nasgate.restricted" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: {{ include "nasgate.etcdSecret" . }}}}
  {{- include "nasgate.disk" .Values.etcd | nindent 2 }}
{{- end }}
