{{- include "vicinal.checkValues" . }}
{{- include "vicinal.checkVolumes" . }}
{{- include "vicinal.checkStatefulSet" . }}
{{- if .Values.operator.enabled }}
# The operator owns the StatefulSet, so that no upgrade or rollback can reset its replicas.
apiVersion: vicinal.io/v1alpha1
kind: VicinalCluster
metadata:
  {{- include "vicinal.metadata" (list . "") | nindent 2 }}
spec:
  nodes: {{ .Values.nodes }}
  peerDomain: {{ include "vicinal.peerDomain" . }}
  volumes: {{ include "vicinal.storage" . }}{{ if .Values.encryption.existingSecret }}, encrypted{{ end }}
  statefulSet:
    {{- include "vicinal.statefulSet" . | nindent 4 }}
{{- else }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "vicinal.metadata" (list . "") | nindent 2 }}
  annotations:
    vicinal.io/template: {{ include "vicinal.nodeTemplate" . | sha256sum | quote }}
spec:
  replicas: {{ .Values.nodes }}
  updateStrategy:
    type: {{ .Values.updateStrategy }}
  {{- include "vicinal.statefulSet" . | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "vicinal.metadata" (list . "") | nindent 2 }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
{{- if gt (int .Values.nodes) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "vicinal.metadata" (list . "") | nindent 2 }}
spec:
  # However many nodes there are, any two may hold two of a shard's three replicas.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "vicinal.nodeLabels" . | nindent 6 }}
{{- end }}
{{- if include "vicinal.splitsByDefault" . }}
---
# Tells later upgrades that this cluster has split its shards from the start. Kept with the volumes.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "vicinal.metadata" (list . "-splits") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
{{- end }}
