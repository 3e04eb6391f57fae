# Creates the volumes and adds new nodes to them. It stays if it fails, for `kubectl logs`.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "nasgate.metadata" (list . "setup") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{- include "nasgate.selector" (list . "setup") | nindent 8 }}
    spec:
      {{- include "nasgate.pod" (list . .Values.gateway) | nindent 6 }}
      {{- include "nasgate.replaced" (list . .Values.gateway) | nindent 6 }}
      restartPolicy: Never
      activeDeadlineSeconds: 1200
      automountServiceAccountToken: false
      securityContext: {{- include "nasgate.user" . | nindent 8 }}
      initContainers: {{- include "nasgate.copySecrets" . | nindent 8 }}
      containers:
        - name: setup
          {{- include "nasgate.image" . | nindent 10 }}
          args:
            - volume
            - ensure
            {{- range $volume, $values := .Values.volumes }}
            - "{{ $volume }}{{ with $values.protection }}={{ . }}{{ end }}"
            {{- end }}
            - --nodes={{ include "nasgate.nodes" . }}
            - --gateway={{ include "nasgate.gateways" . }}:8443
            - --secret-file=/run/nasgate/secret
            - --yes
          env:
            - {name: SUDO_USER, value: helm} # the name in the audit trail
          {{- include "nasgate.restricted" . | nindent 10 }}
          volumeMounts: {{- include "nasgate.secretMounts" . | nindent 12 }}
      volumes: {{- include "nasgate.secretVolumes" . | nindent 8 }}
