{{- /* Refuses values that cannot work, or that would endanger data. */}}
{{- $name := include "nasgate.name" . }}
{{- $space := .Release.Namespace }}
{{- $count := int .Values.node.replicas }}

{{- $_ := required "set image.repository to where you have pushed the image: see docs/start/kubernetes.md" .Values.image.repository }}
{{- if regexMatch "[:@][^/]*$" .Values.image.repository }}
{{- fail "image.repository must not have a tag: use image.tag" }}
{{- end }}
{{- if eq (toString .Values.image.tag) "latest" }}
{{- fail "image.tag must name a version: with latest, each machine may run another one" }}
{{- end }}
{{- if gt (len $name) 36 }}
{{- fail "the name of the release is too long for the names of its pods" }}
{{- end }}
{{- if ne .Values.witness.enabled (eq $count 2) }}
{{- fail "node.replicas=2 and witness.enabled=true go together" }}
{{- end }}

{{- $isSpread := false }}
{{- range $volume, $values := .Values.volumes }}
{{- if has $volume (list "console" "etcd" "gateway" "node" "witness") }}
{{- fail (printf "volumes.%s: another Service has this name" $volume) }}
{{- end }}
{{- with $values.protection }}
{{- $isSpread = true }}
{{- $needed := 0 }}
{{- range toString . | splitList "+" }}{{ $needed = add $needed . }}{{ end }}
{{- if or (gt $needed $count) $.Values.witness.enabled }}
{{- fail (printf "volumes.%s.protection needs node.replicas of at least %d, and no witness" $volume $needed) }}
{{- end }}
{{- end }}
{{- end }}

{{- range (lookup "v1" "Service" $space "").items }}
{{- $volume := dig "metadata" "labels" "nasgate.io/volume" "" . }}
{{- if and $volume (eq .metadata.name (include "nasgate.service" (list $ $volume))) (not (hasKey $.Values.volumes $volume)) }}
{{- $advice := printf "Keep it (--reset-then-reuse-values), or first delete the Service %s" .metadata.name }}
{{- fail (printf "volumes.%s is missing, so its clients would lose it. %s" $volume $advice) }}
{{- end }}
{{- end }}

{{- $slice := lookup "discovery.k8s.io/v1" "EndpointSlice" $space $name }}
{{- $used := dig "metadata" "annotations" "nasgate.io/nodes" "" $slice | splitList "," | compact }}
{{- $wanted := include "nasgate.nodes" . | splitList "," }}
{{- if .Values.witness.enabled }}{{ $wanted = print $name "-witness-0" | append $wanted }}{{ end }}
{{- range $used }}
{{- if and (hasPrefix (print $name "-") .) (not (has . $wanted)) }}
{{- $command := printf "kubectl -n %s exec deploy/%s-gateway -- nasgate node remove %s --wait --volume NAME" $space $name . }}
{{- if hasSuffix "-witness-0" . }}
{{- fail (printf "%s still votes. Keep witness.enabled and node.replicas (--reset-then-reuse-values), or see docs/start/kubernetes.md" .) }}
{{- end }}
{{- fail (printf "%s still has data. Keep node.replicas (--reset-then-reuse-values), or first run for each volume: %s" . $command) }}
{{- end }}
{{- end }}
{{- if and (not $isSpread) (gt $count (len $used | max 3)) }}
{{- fail "further nodes are used only by spread volumes: set volumes.files.protection, for example to 3. That cannot be undone" }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" $space (print $name "-etcd") }}
{{- if or $.Values.etcd.endpoints (and .spec.replicas (ne (int .spec.replicas) (int $.Values.etcd.replicas))) }}
{{- fail (printf "the release has its own etcd with %v members, which cannot be changed" .spec.replicas) }}
{{- end }}
{{- end }}

{{- /* Pods would wait for these forever. Offline, no lookup has items. A parent chart may bring them itself. */}}
{{- if and .Chart.IsRoot (hasKey (lookup "v1" "Service" $space "") "items") }}
{{- $secrets := dict "existingSecret" .Values.existingSecret "console.tlsSecret" .Values.console.tlsSecret "etcd.tlsSecret" .Values.etcd.tlsSecret }}
{{- range $value, $secret := $secrets }}
{{- if and $secret (not (lookup "v1" "Secret" $space $secret)) }}
{{- fail (printf "%s: the namespace %s has no Secret %s. Create it first" $value $space $secret) }}
{{- end }}
{{- end }}

{{- /* Without the driver, the installer may lack the right to read classes. Static volumes can name a class that has no object. */}}
{{- range $part, $isUsed := dict "node" true "witness" .Values.witness.enabled "etcd" (not .Values.etcd.endpoints) }}
{{- $class := (get $.Values $part).storageClass }}
{{- if and $isUsed $class $.Values.csi.enabled (not (lookup "storage.k8s.io/v1" "StorageClass" "" $class)) }}
{{- $static := list }}
{{- range (lookup "v1" "PersistentVolume" "" "").items }}{{ $static = append $static .spec.storageClassName }}{{ end }}
{{- if not (has $class $static) }}
{{- fail (printf "%s.storageClass: there is no StorageClass %s. See kubectl get storageclass" $part $class) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
