{{- if .Values.operator.enabled }}
{{- $name := include "vicinal.name" . }}
{{- $metadata := include "vicinal.metadata" (list . "-operator") }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- $metadata | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "vicinal.labels" . | nindent 6 }}
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        {{- include "vicinal.labels" . | nindent 8 }}
        app.kubernetes.io/component: operator
    spec:
      {{- include "vicinal.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-operator
      containers:
        - name: operator
          {{- include "vicinal.container" . | nindent 10 }}
          args:
            - operator
            - --namespace={{ .Release.Namespace }}
            - --selector=app.kubernetes.io/instance={{ .Release.Name }}
            - --authorities=/etc/vicinal/tls/ca.crt
            - --api-key-file=/etc/vicinal/admin/key
          env:
            - {name: VICINAL_JAVA_OPTS, value: "-Xmx128m -XX:TieredStopAtLevel=1"}
          resources: {{ toJson .Values.operator.resources }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/vicinal/tls}
            - {name: admin, mountPath: /etc/vicinal/admin}
      volumes:
        {{- include "vicinal.clientVolumes" . | nindent 8 }}
        - name: admin
          secret: {secretName: {{ include "vicinal.adminKeySecret" . }}, defaultMode: 0440}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $metadata | nindent 2 }}
rules:
  - {apiGroups: [vicinal.io], resources: [vicinalclusters], verbs: [list, watch]}
  - {apiGroups: [vicinal.io], resources: [vicinalclusters/status], resourceNames: [{{ $name }}], verbs: [patch]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list, watch]}
  # Some clusters let only those set an object's owner who may delete it.
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get, create, patch, delete]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-members], verbs: [get, update]}
  - {apiGroups: [""], resources: [pods], verbs: [list, delete]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, update, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-operator}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-operator, namespace: {{ quote .Release.Namespace }}}
{{- end }}
