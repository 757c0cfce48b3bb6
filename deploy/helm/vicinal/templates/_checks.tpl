{{/* Values that cannot work together. */}}
{{- define "vicinal.checkValues" }}
{{- $name := include "vicinal.name" . }}
{{- $nodes := int .Values.nodes }}
{{- $config := .Values.config | default dict }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) }}
  {{- fail (printf "the release gives its objects the name '%s'; expected a letter, then up to 44 letters, digits and '-'" $name) }}
{{- end }}
{{- if eq $nodes 2 }}
  {{- fail "nodes is 2, which survives no failure; expected 1, or 3 and more" }}
{{- end }}
{{- if and (eq $nodes 1) .Values.operator.enabled }}
  {{- fail "nodes is 1, and a standalone node cannot be scaled; expected 3 or more, or operator.enabled=false" }}
{{- end }}
{{- if gt (int .Values.replicationFactor) (max 3 $nodes) }}
  {{- fail (printf "replicationFactor is %v; expected at most nodes, which is %d" .Values.replicationFactor $nodes) }}
{{- end }}
{{- if and .Values.operator.enabled (eq .Values.updateStrategy "OnDelete") }}
  {{- fail "updateStrategy is OnDelete, but the operator restarts outdated pods; expected RollingUpdate" }}
{{- end }}
{{- if not (or (dig "limits" "memory" "" (.Values.resources | default dict)) (contains "-Xmx" .Values.javaOptions)) }}
  {{- fail "the heap would take half of the host's memory; expected resources.limits.memory, or -Xmx in javaOptions" }}
{{- end }}
{{- include "vicinal.checkResources" (list "resources" .Values.resources) }}
{{- if .Values.operator.enabled }}
  {{- include "vicinal.checkResources" (list "operator.resources" .Values.operator.resources) }}
{{- end }}
{{- $own := include "vicinal.ownConfig" . | fromYaml }}
{{- range $section, $options := $config }}
  {{- range $key, $_ := $options }}
    {{- if or (and (eq $section "cluster") (not (has $key (list "balance" "replacement")))) (dig $section $key "" $own) }}
      {{- fail (printf "config.%s.%s is the chart's to set; remove it, and see values.yaml" $section $key) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- include "vicinal.checkOptions" (list . "" $config) }}
{{- if dig "tls" "client-authorities" "" $config }}
  {{- fail "config.tls.client-authorities would lock out the probes, which have no certificate; remove it" }}
{{- end }}
{{- if and .Values.backups.schedule (not (include "vicinal.backupStore" .)) }}
  {{- fail "backups.schedule is set without a store; expected config.backups.s3.uri, as in s3://bucket/prefix, or the same for azure or gcs" }}
{{- end }}
{{- $cron := `^(([0-9*?,/-]+\s+){3}[\w*?,/-]+\s+[\w*?,/-]+|@(yearly|annually|monthly|weekly|daily|midnight|hourly|every \S+))$` }}
{{- if and .Values.backups.schedule (not (regexMatch $cron (trim .Values.backups.schedule))) }}
  {{- fail (printf "backups.schedule is '%s'; expected minute, hour, day, month and weekday, as in '17 2 * * *', or a macro such as @daily" .Values.backups.schedule) }}
{{- end }}
{{- if and .Values.monitoring.serviceMonitor (not .Values.monitoring.keySecret) }}
  {{- fail "monitoring.serviceMonitor needs an API key; expected monitoring.keySecret" }}
{{- end }}
{{- end }}

{{/* Limits below requests, which the API server refuses. Takes a name and its resources. */}}
{{- define "vicinal.checkResources" }}
{{- $name := index . 0 }}
{{- $resources := index . 1 | default dict }}
{{- range $kind, $limit := $resources.limits }}
  {{- $request := get ($resources.requests | default dict) $kind }}
  {{- $most := include "vicinal.quantity" $limit | float64 }}
  {{- if and $most (lt $most (include "vicinal.quantity" $request | float64)) }}
    {{- fail (printf "%s.limits.%s is %v, below %s.requests.%s of %v; raise the limit, or lower the request" $name $kind $limit $name $kind $request) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A quantity as a number; 0 if its unit is not one of these. */}}
{{- define "vicinal.quantity" }}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := toString . | regexFind "[A-Za-z]*$" }}
{{- mulf (toString . | trimSuffix $unit) (get $units $unit) }}
{{- end }}

{{/* Options with which no node would start. Takes the root, a prefix and a section of config. */}}
{{- define "vicinal.checkOptions" }}
{{- $root := index . 0 }}
{{- $prefix := index . 1 }}
{{- range $name, $value := index . 2 }}
  {{- $key := print $prefix $name }}
  {{- if kindIs "map" $value }}
    {{- include "vicinal.checkOptions" (list $root (print $key ".") $value) }}
  {{- else if not (has $key ($root.Files.Lines "node-options.txt")) }}
    {{- fail (printf "config.%s is no option of a node; expected one of those in node-options.txt" $key) }}
  {{- else if and $value (hasSuffix ".directory" $key) }}
    {{- $mounted := false }}
    {{- range append ($root.Values.extraVolumeMounts | default list) (dict "mountPath" "/var/lib/vicinal") }}
      {{- $mounted = or $mounted (hasPrefix (print (clean .mountPath) "/") (print $value "/")) }}
    {{- end }}
    {{- if not $mounted }}
      {{- fail (printf "config.%s is %s, which is on no volume; expected a path below /var/lib/vicinal or one of extraVolumeMounts" $key $value) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Values that do not fit the existing volumes, also those of an uninstalled release. */}}
{{- define "vicinal.checkVolumes" }}
{{- $name := include "vicinal.name" . }}
{{- $nodes := int .Values.nodes }}
{{- $size := 0 }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
  {{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) (not (dig "labels" "vicinal.io/retired" "" .metadata)) }}
    {{- $size = splitList "-" .metadata.name | last | add1 | max $size }}
    {{- $encrypted := empty $.Values.encryption.existingSecret | not | toString }}
    {{- if ne $encrypted (dig "annotations" "vicinal.io/encrypted" $encrypted .metadata) }}
      {{- fail (printf "encryption.existingSecret cannot be set or removed while the volume claim %s exists; export the data, and import it into a new release" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $size (ne (eq $size 1) (eq $nodes 1)) }}
  {{- fail (printf "nodes is %d, and there are volumes of %d: a standalone node and a cluster do not convert; restore a backup into a new release" $nodes $size) }}
{{- end }}
{{- if not .Values.operator.enabled }}
  {{- if and $size (ne $size $nodes) }}
    {{- fail (printf "nodes is %d, and there are volumes of %d: Helm alone cannot move shards or change a quorum; keep nodes=%d, or set operator.enabled=true" $nodes $size $size) }}
  {{- end }}
  {{- $members := include "vicinal.members" . | splitList "," | len }}
  {{- if ne $members $nodes }}
    {{- fail (printf "nodes is %d, and the ConfigMap %s-members lists %d; delete it if its cluster is gone" $nodes $name $members) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Changes that the running StatefulSet would not survive. */}}
{{- define "vicinal.checkStatefulSet" }}
{{- $name := include "vicinal.name" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- $operated := not (empty .metadata.ownerReferences) }}
  {{- $orphan := printf "kubectl delete -n %s --cascade=orphan %sstatefulset %s" $.Release.Namespace (ternary "vicinalcluster," "" $operated) $name }}
  {{- if ne $operated $.Values.operator.enabled }}
    {{- fail (printf "changing operator.enabled replaces the StatefulSet, which would stop all nodes; to keep them running, first run: %s" $orphan) }}
  {{- end }}
  {{- $storage := dig "metadata" "annotations" "vicinal.io/storage" "" (first .spec.volumeClaimTemplates) }}
  {{- if ne $storage (include "vicinal.storage" $) }}
    {{- fail (printf "storage is %s, and the StatefulSet has %s, which cannot change; expand the volume claims, then run: %s" (include "vicinal.storage" $) $storage $orphan) }}
  {{- end }}
  {{- /* Old and new pods run together, so they must agree on these. */}}
  {{- $secrets := dict "tls" (include "vicinal.tlsSecret" $) "admin" (include "vicinal.adminKeySecret" $) "encryption" $.Values.encryption.existingSecret }}
  {{- range .spec.template.spec.volumes }}
    {{- if get $secrets .name }}
      {{- $key := eq .name "tls" | ternary "ca.crt" "key" }}
      {{- $old := lookup "v1" "Secret" $.Release.Namespace .secret.secretName | dig "data" $key "" }}
      {{- $new := lookup "v1" "Secret" $.Release.Namespace (get $secrets .name) | dig "data" $key "" }}
      {{- if and $old (ne $old $new) }}
        {{- fail (printf "the Secret %s lacks the '%s' of %s, which the nodes use; switch to a copy of that Secret, then rotate in the copy" (get $secrets .name) $key .secret.secretName) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $changed := ne (dig "annotations" "vicinal.io/template" "" .metadata) (include "vicinal.nodeTemplate" $ | sha256sum) }}
  {{- if and $changed (not $operated) (eq $.Values.updateStrategy "RollingUpdate") .status.readyReplicas }}
    {{- /* A rolling update begins with the last pod, whatever state the others are in. */}}
    {{- range until (sub $.Values.nodes 1 | int) }}
      {{- $pod := printf "%s-%d" $name . }}
      {{- $ready := false }}
      {{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "conditions" list }}
        {{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) }}
      {{- end }}
      {{- if not $ready }}
        {{- fail (printf "pod %s is not ready, and a rolling update could stop a second node; wait, or set updateStrategy=OnDelete and delete that pod first" $pod) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
