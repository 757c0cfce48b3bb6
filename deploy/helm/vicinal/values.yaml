# See docs/operations/kubernetes.md.

# 1 for a standalone node, or 3 and more. Only the operator can change it later.
nodes: 3
# The replicas of each shard of a new collection.
replicationFactor: 3

image:
  repository: vicinal
  tag: ""  # the chart's appVersion if empty
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

operator:
  # Scales the cluster, and restarts a node only while all others are healthy.
  enabled: false
  resources:
    requests: {cpu: 50m, memory: 384Mi}
    limits: {memory: 384Mi}

# Without the operator: RollingUpdate, or OnDelete to restart the pods yourself.
updateStrategy: RollingUpdate

# Half of the memory limit is heap, or less below 2Gi, unless javaOptions has -Xmx.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
javaOptions: ""

storage:
  size: 10Gi
  className: ""  # the default class if empty

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Generated if empty.
  existingSecret: ""
  # More DNS names for the generated certificate, at the first install only.
  extraHosts: []
adminKey:
  # A Secret with `key`: 32 random characters or more. Generated if empty.
  existingSecret: ""
encryption:
  # A Secret with `key` and `former-key`: 32 bytes as hex, at first the same.
  # Turns on encryption at rest, at the first install only.
  existingSecret: ""

# The default of config.cluster.balance.split-size. A cluster that a chart before 0.4.0 installed
# gets no default, because its clients may rely on their number of shards.
# A split needs room for a second copy of the collection: raise this with storage.size.
defaultSplitSize: 2GiB

# Options of docs/reference/configuration.md, in sections.
config:
  cluster:
    # Set balance to null for an image before 0.4.0, which does not know these options.
    # Transactions with conditions need a single shard. Without them, set split-min-shards to 1.
    balance: {mode: auto, split-min-shards: 2}
  log:
    format: ecs
  shutdown:
    drain: 5s
# Covers shutdown.drain, shutdown.deadline and the sealing of segments.
terminationGracePeriodSeconds: 120

# `preferred` or `required`: an even spread over three zones or more, and one pod a host.
spread:
  zones: preferred
  hosts: preferred

service:
  type: ClusterIP
  annotations: {}

backups:
  # A cron schedule in UTC for cluster backups to the bucket in config.backups. Off if empty.
  schedule: ""
  keepLast: 14
  # Reads each backup back before older ones are pruned.
  verify: true
  # Ends a job that is stuck, which would hold back all later ones.
  deadlineSeconds: 72000
  # A Secret with variables such as AWS_ACCESS_KEY_ID or AZURE_CLIENT_SECRET. Or annotate the service account.
  credentialsSecret: ""

monitoring:
  # These two need the CRDs of the Prometheus Operator.
  serviceMonitor: false
  alerts: false
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # A Secret with `key`: a read key for all collections, with which Prometheus scrapes.
  keySecret: ""
  interval: 30s
  # Those by which your Prometheus selects monitors and rules, such as `release`.
  labels: {}

# For all pods.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
nodeSelector: {}
tolerations: []
priorityClassName: ""

# For the pods of the nodes.
serviceAccountAnnotations: {}
podAnnotations: {}
podLabels: {}
affinity: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

clusterDomain: cluster.local
