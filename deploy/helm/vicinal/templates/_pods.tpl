{{/* What the pods of nodes, operator and backups share. */}}

{{- define "vicinal.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- range $key, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "vicinal.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Clients get the CA's certificate, and never the key of the nodes. */}}
{{- define "vicinal.clientVolumes" -}}
- name: tmp
  emptyDir: {}
- name: tls
  secret:
    secretName: {{ include "vicinal.tlsSecret" . }}
    items: [{key: ca.crt, path: ca.crt}]
{{- end }}
