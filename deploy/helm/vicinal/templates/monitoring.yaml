{{- $cluster := print .Release.Namespace "/" (include "vicinal.name" .) }}
{{- $metadata := include "vicinal.metadata" (list . "") | fromYaml }}
{{- $_ := mergeOverwrite $metadata.labels .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "vicinal.labels" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: rest
      scheme: https
      interval: {{ .Values.monitoring.interval }}
      authorization:
        credentials: {name: {{ quote .Values.monitoring.keySecret }}, key: key}
      tlsConfig:
        serverName: {{ include "vicinal.serviceHost" . }}
        ca:
          secret: {name: {{ include "vicinal.tlsSecret" . }}, key: ca.crt}
      relabelings:
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        - {action: replace, targetLabel: vicinal_cluster, replacement: {{ $cluster }}}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  {{- /* Narrowed to this cluster, so that two releases do not alert twice. */}}
  {{- .Files.Get "monitoring/alerts.yml" | required "the chart lacks alerts.yml" | replace `vicinal_cluster!=""` (printf "vicinal_cluster=%q" $cluster) | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "vicinal.metadata" (list . "-dashboard") | nindent 2 }}
    grafana_dashboard: "1"
data:
  vicinal.json: {{ .Files.Get "monitoring/dashboard.json" | required "the chart lacks dashboard.json" | toJson }}
{{- end }}
