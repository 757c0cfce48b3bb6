# Needs the Secrets named here, image.repository and config.backups.s3.uri.
operator:
  enabled: true

resources:
  requests: {cpu: "4", memory: 16Gi}
  limits: {memory: 16Gi}
storage:
  size: 200Gi
spread:
  zones: required
  hosts: required

tls:
  existingSecret: vicinal-certificate
adminKey:
  existingSecret: vicinal-admin

config:
  audit:
    directory: /var/lib/vicinal/audit

backups:
  schedule: "17 2 * * *"
  credentialsSecret: vicinal-s3

monitoring:
  serviceMonitor: true
  alerts: true
  dashboard: true
  keySecret: vicinal-metrics
