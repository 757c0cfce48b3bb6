{{- if .Values.backups.schedule }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "vicinal.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backups.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # An attempt that fails after a sound backup leaves one more that --keep-last counts.
      backoffLimit: 1
      activeDeadlineSeconds: {{ int .Values.backups.deadlineSeconds }}
      template:
        metadata:
          labels:
            {{- include "vicinal.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "vicinal.pod" . | nindent 10 }}
          restartPolicy: Never
          automountServiceAccountToken: false
          containers:
            - name: backup
              {{- include "vicinal.container" . | nindent 14 }}
              args:
                - backup
                - cluster
                - create
                - --store={{ include "vicinal.backupStore" . }}
                - --prefix=scheduled-
                - --keep-last={{ .Values.backups.keepLast }}
                {{- if .Values.backups.verify }}
                - --verify
                {{- end }}
                - --node=https://{{ include "vicinal.serviceHost" . }}:8740?authorities=/etc/vicinal/tls/ca.crt
              env:
                - name: VICINAL_API_KEY
                  valueFrom: {secretKeyRef: {name: {{ include "vicinal.adminKeySecret" . }}, key: key}}
              # A node does the copying.
              resources:
                requests: {cpu: 50m, memory: 256Mi}
                limits: {memory: 256Mi}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: tls, mountPath: /etc/vicinal/tls}
          volumes:
            {{- include "vicinal.clientVolumes" . | nindent 12 }}
{{- end }}
