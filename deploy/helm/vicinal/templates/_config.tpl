{{/* The options that the chart sets in node.yaml. Those that differ by pod are variables. */}}
{{- define "vicinal.ownConfig" -}}
data: {directory: /var/lib/vicinal/data}
rest: {host: 0.0.0.0, port: 8740}
flight: {host: 0.0.0.0, port: 8741}
access: {admin-key-file: /etc/vicinal/admin/key}
tls: {certificate: /etc/vicinal/tls/tls.crt, key: /etc/vicinal/tls/tls.key}
{{- if .Values.encryption.existingSecret }}
{{- /* Always with the former key, since any pod may be down during a rotation. */}}
encryption:
  key: file:/etc/vicinal/encryption/key
  former-key: file:/etc/vicinal/encryption/former-key
{{- end }}
{{- if gt (int .Values.nodes) 1 }}
cluster:
  name: {{ include "vicinal.name" . }}
  host: 0.0.0.0
  replicas: {{ .Values.replicationFactor }}
  authorities: /etc/vicinal/tls/ca.crt
{{- end }}
{{- end }}

{{/*
Not empty if defaultSplitSize applies: to a new cluster, and to one that has had it from the start.
Clients before 0.4.0 refuse a changed number of shards, so no upgrade turns splits on.
*/}}
{{- define "vicinal.splitsByDefault" }}
{{- $name := include "vicinal.name" . }}
{{- $volume := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $marker := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-splits") }}
{{- $balance := dig "cluster" "balance" "" (.Values.config | default dict) }}
{{- if and .Values.defaultSplitSize $balance (or $marker (and .Release.IsInstall (not $volume))) }}true{{ end }}
{{- end }}

{{- define "vicinal.config" -}}
{{- $config := merge (include "vicinal.ownConfig" . | fromYaml) (.Values.config | default dict | deepCopy) }}
{{- if and (include "vicinal.splitsByDefault" .) (not (hasKey $config.cluster.balance "split-size")) }}
  {{- $_ := set $config.cluster.balance "split-size" .Values.defaultSplitSize }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* The backup store of the schedule: the first cloud with a location, or nothing. */}}
{{- define "vicinal.backupStore" -}}
{{- $stores := list }}
{{- range list "s3" "azure" "gcs" }}
  {{- if dig "backups" . "uri" "" ($.Values.config | default dict) }}
    {{- $stores = append $stores . }}
  {{- end }}
{{- end }}
{{- first $stores | default "" }}
{{- end }}
