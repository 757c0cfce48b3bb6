# One of three nodes. Give each its name in the environment, as VICINAL__CLUSTER__NODE=a, and its
# rack or zone as VICINAL__CLUSTER__ZONE. A node's certificate must be for its host in members.
cluster:
  name: vicinal
  members: a=db1:8742,b=db2:8742,c=db3:8742
  replicas: 3
  host: 0.0.0.0
  authorities: /etc/vicinal/nodes-ca.pem
  replacement:
    mode: always  # Replaces lost replicas, also in a cluster that 0.1.0 or 0.2.0 created.
data:
  directory: /var/lib/vicinal/data
  drop-retention: 168h  # A dropped or replaced collection can be undropped, and keeps its space.
rest:
  host: 0.0.0.0
flight:
  host: 0.0.0.0
access:
  admin-key-file: /etc/vicinal/admin-key
  leaderless-timeout: 30s  # After this, a node without a leader refuses stored API keys.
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
shutdown:
  drain: 5s  # For load balancers to notice.
