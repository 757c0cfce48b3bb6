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

{{- define "vicinal.config" -}}
{{ merge (include "vicinal.ownConfig" . | fromYaml) (.Values.config | default dict) | toYaml }}
{{- end }}
