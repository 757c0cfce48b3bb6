apiVersion: v1
kind: Service
metadata:
  {{- include "vicinal.metadata" (list . "") | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if eq (int .Values.nodes) 1 }}
  # One damaged collection makes the node unready, and no other could serve the rest.
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "vicinal.nodeLabels" . | nindent 4 }}
  ports:
    - {name: rest, port: 8740, targetPort: rest}
    - {name: flight, port: 8741, targetPort: flight}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "vicinal.metadata" (list . "-peers") | nindent 2 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  # Nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "vicinal.nodeLabels" . | nindent 4 }}
  ports:
    - {name: rest, port: 8740, targetPort: rest}
    - {name: flight, port: 8741, targetPort: flight}
    - {name: raft, port: 8742, targetPort: raft}
