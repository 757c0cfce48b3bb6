# Needs the Secrets named here, image.repository and config.backups.s3.uri.
operator:
  enabled: true

resources:
  requests: {cpu: "4", memory: 16Gi}
  limits: {memory: 16Gi}
storage:
  size: 200Gi
defaultSplitSize: 16GiB
spread:
  zones: required
  hosts: required

tls:
  existingSecret: vicinal-certificate
adminKey:
  existingSecret: vicinal-admin

config:
  data:
    # For this time, a dropped or replaced collection can be undropped, and keeps its space.
    drop-retention: 168h
  access:
    # After this time, a node without a leader refuses stored API keys, which may be revoked.
    leaderless-timeout: 30s
  cluster:
    # Replaces lost replicas, also in a cluster that release 0.2.0 created.
    replacement: {mode: always}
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
