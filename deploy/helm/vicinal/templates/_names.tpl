{{- define "vicinal.name" -}}
{{ .Release.Name }}{{ if not (contains "vicinal" .Release.Name) }}-vicinal{{ end }}
{{- end }}

{{- define "vicinal.serviceHost" -}}
{{ include "vicinal.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "vicinal.peerDomain" -}}
{{ include "vicinal.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "vicinal.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (print (include "vicinal.name" .) "-tls") }}
{{- end }}

{{- define "vicinal.adminKeySecret" -}}
{{ .Values.adminKey.existingSecret | default (print (include "vicinal.name" .) "-admin-key") }}
{{- end }}

{{- define "vicinal.labels" -}}
app.kubernetes.io/name: vicinal
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "vicinal.nodeLabels" -}}
{{ include "vicinal.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{/* The metadata of an object. Takes a list: the context, and the ending of the name. */}}
{{- define "vicinal.metadata" -}}
name: {{ include "vicinal.name" (first .) }}{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "vicinal.labels" (first .) | nindent 2 }}
{{- end }}

{{/* cluster.members without the operator. Nodes that it once added keep the names it gave them. */}}
{{- define "vicinal.members" -}}
{{- $name := include "vicinal.name" . }}
{{- $members := list }}
{{- range until (int .Values.nodes) }}
  {{- $pod := printf "%s-%d" $name . }}
  {{- $members = printf "%s=%s.%s:8742" $pod $pod (include "vicinal.peerDomain" $) | append $members }}
{{- end }}
{{- $roster := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-members") }}
{{- dig "data" "members" (join "," $members) $roster }}
{{- end }}
