{{- /*
Generated once, and kept with the volumes. They are immutable because `helm template` cannot look
them up: applying its output twice would give running nodes a CA that their peers do not trust yet.
*/}}
{{- $name := include "vicinal.name" . }}
{{- if not .Values.tls.existingSecret }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
immutable: true
metadata:
  {{- include "vicinal.metadata" (list . "-tls") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (include "vicinal.tlsSecret" .) }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $short := print $name "." .Release.Namespace }}
  {{- $peers := print "*." (include "vicinal.peerDomain" .) }}
  {{- $hosts := list $peers (include "vicinal.serviceHost" .) (print $short ".svc") $short $name "localhost" }}
  {{- $ca := genCA (print $name "-ca") 3650 }}
  {{- $certificate := genSignedCert $name (list "127.0.0.1") (concat $hosts .Values.tls.extraHosts) 3650 $ca }}
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
{{- if not .Values.adminKey.existingSecret }}
---
apiVersion: v1
kind: Secret
immutable: true
metadata:
  {{- include "vicinal.metadata" (list . "-admin-key") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- $existing := lookup "v1" "Secret" .Release.Namespace (include "vicinal.adminKeySecret" .) }}
  key: {{ dig "data" "key" (randAlphaNum 48 | b64enc) $existing }}
{{- end }}
