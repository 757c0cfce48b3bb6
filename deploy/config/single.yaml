# A standalone node that other machines reach, with TLS and API keys.
data:
  directory: /var/lib/vicinal/data
  drop-retention: 168h  # A dropped or replaced collection can be undropped, and keeps its space.
rest:
  host: 0.0.0.0
flight:
  host: 0.0.0.0
access:
  admin-key-file: /etc/vicinal/admin-key
tls:
  certificate: /etc/vicinal/node.pem
  key: /etc/vicinal/node-key.pem
backups:
  # directory: /mnt/backups/vicinal  # Create it on another disk, below its mount point.
  compression: zstd
audit:
  directory: /var/lib/vicinal/audit
log:
  format: ecs
