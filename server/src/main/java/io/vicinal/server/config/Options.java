package io.vicinal.server.config;

import io.vicinal.api.CollectionSpec;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.KeyReference;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Every option there is. */
public final class Options {
  /** Where the node keeps its files. */
  public static final Option<Path> DATA_DIRECTORY =
      new Option<>(
          "data.directory",
          ValueType.path(),
          "data",
          "The node's own directory; created if missing, and used by one process at a time.");

  /** For how long a drop can be undone. */
  public static final Option<Optional<Duration>> DROP_RETENTION =
      new Option<>(
          "data.drop-retention",
          ValueType.retention(),
          "none",
          "How long dropped and replaced collections can be restored with undrop, as in 168h. With"
              + " none, they are not kept.");

  /** The key under which the files are encrypted. */
  public static final Option<Optional<KeyReference>> ENCRYPTION_KEY =
      new Option<>(
          "encryption.key",
          ValueType.keyReference(),
          "",
          "Location of the key that encrypts the data directory. Do not put the key itself here.");

  /** The key that was in its place. */
  public static final Option<Optional<KeyReference>> ENCRYPTION_FORMER_KEY =
      new Option<>(
          "encryption.former-key",
          ValueType.keyReference(),
          "",
          "Location of the previous encryption key, during a key rotation.");

  /** A key that opens everything. */
  public static final Option<Optional<Path>> ACCESS_ADMIN_KEY_FILE =
      new Option<>(
          "access.admin-key-file",
          ValueType.optionalPath(),
          "",
          "File with admin API keys, one per line. Each key must have at least 32 characters.");

  /** How long a node that may miss revocations trusts its keys. */
  public static final Option<Optional<Duration>> ACCESS_LEADERLESS_TIMEOUT =
      new Option<>(
          "access.leaderless-timeout",
          ValueType.durationOrNone(),
          "none",
          "How long a node that has no leader still accepts stored API keys. With none, there is no"
              + " limit.");

  /** Where the audit log is. */
  public static final Option<Optional<Path>> AUDIT_DIRECTORY =
      new Option<>(
          "audit.directory",
          ValueType.optionalPath(),
          "",
          "Directory of the audit log, which must be outside the data directory. If empty, the node"
              + " writes no audit log.");

  /** How much of the audit log is kept. */
  public static final Option<Long> AUDIT_MAX_SIZE =
      new Option<>(
          "audit.max-size",
          ValueType.size(),
          "300MiB",
          "Maximum disk space of the audit log, at least 1MiB. The log of deletes by filter can"
              + " take a third of this size in addition.");

  /** What the node shows of itself over TLS. */
  public static final Option<Optional<Path>> TLS_CERTIFICATE =
      new Option<>(
          "tls.certificate",
          ValueType.optionalPath(),
          "",
          "Server certificate and its chain, in PEM. Enables TLS.");

  /** Its private key. */
  public static final Option<Optional<Path>> TLS_KEY =
      new Option<>(
          "tls.key",
          ValueType.optionalPath(),
          "",
          "Private key of the server certificate, in PEM. The key must not be encrypted.");

  /** Whose certificates clients show. */
  public static final Option<Optional<Path>> TLS_CLIENT_AUTHORITIES =
      new Option<>(
          "tls.client-authorities",
          ValueType.optionalPath(),
          "",
          "Trust store for client certificates, in PEM. If set, clients must present a"
              + " certificate.");

  /** Where backups are. */
  public static final Option<Optional<Path>> BACKUPS_DIRECTORY =
      new Option<>(
          "backups.directory",
          ValueType.optionalPath(),
          "",
          "Directory for backups, used by one node at a time.");

  /** How backups are written. */
  public static final Option<Compression> BACKUPS_COMPRESSION =
      new Option<>(
          "backups.compression",
          ValueType.oneOf(Compression.class),
          "none",
          "Compression of new backups: none or zstd.");

  /** Where backups are in an object store. */
  public static final Option<Optional<LakeLocation>> BACKUPS_S3_URI =
      new Option<>(
          "backups.s3.uri",
          ValueType.bucket(Bucket.Cloud.S3, "s3://BUCKET"),
          "",
          "Bucket and prefix for backups, as in s3://bucket/prefix. Use the same value on all"
              + " nodes.");

  /** The region of that bucket. */
  public static final Option<String> BACKUPS_S3_REGION =
      new Option<>(
          "backups.s3.region",
          ValueType.word(),
          "",
          "Region of the backup bucket. If empty, the node uses AWS_REGION, or us-east-1 if that"
              + " variable is not set.");

  /** Where that store answers. */
  public static final Option<Optional<URI>> BACKUPS_S3_ENDPOINT =
      new Option<>(
          "backups.s3.endpoint",
          ValueType.endpoint(),
          "",
          "Address of an S3-compatible object store. Leave it empty for AWS.");

  /** How requests name the bucket. */
  public static final Option<S3Options.Addressing> BACKUPS_S3_ADDRESSING =
      new Option<>(
          "backups.s3.addressing",
          ValueType.oneOf(S3Options.Addressing.class),
          "auto",
          "How requests name the bucket: path (in the URL path), virtual (in the host name) or"
              + " auto. With auto, the node uses path only if an endpoint is set.");

  /** Who signed the certificate of the store. */
  public static final Option<Optional<Path>> BACKUPS_S3_AUTHORITIES =
      new Option<>(
          "backups.s3.authorities",
          ValueType.optionalPath(),
          "",
          "Trust store for the S3 endpoint, in PEM. If empty, the JVM's default trust store is"
              + " used.");

  /** The keys of the store. */
  public static final Option<Optional<Path>> BACKUPS_S3_CREDENTIALS_FILE =
      new Option<>(
          "backups.s3.credentials-file",
          ValueType.optionalPath(),
          "",
          "AWS credentials file with a default profile. If empty, the AWS SDK looks for credentials"
              + " in its usual sources.");

  /** How long a failing store is tried. */
  public static final Option<Integer> BACKUPS_S3_ATTEMPTS =
      new Option<>(
          "backups.s3.attempts",
          ValueType.integer(1, 1000),
          "12",
          "Maximum number of attempts for each request to S3, Azure or Google Cloud Storage before"
              + " the job fails. The pause between attempts grows to 20 seconds.");

  /** Where backups are in Azure Blob Storage. */
  public static final Option<Optional<LakeLocation>> BACKUPS_AZURE_URI =
      new Option<>(
          "backups.azure.uri",
          ValueType.bucket(Bucket.Cloud.AZURE, "abfss://CONTAINER@ACCOUNT.dfs.core.windows.net"),
          "",
          "Container and prefix for backups in Azure Blob Storage, as in"
              + " abfss://container@account.dfs.core.windows.net/prefix.");

  /** Where backups are in Google Cloud Storage. */
  public static final Option<Optional<LakeLocation>> BACKUPS_GCS_URI =
      new Option<>(
          "backups.gcs.uri",
          ValueType.bucket(Bucket.Cloud.GCS, "gs://BUCKET"),
          "",
          "Bucket and prefix for backups in Google Cloud Storage, as in gs://bucket/prefix.");

  /** How fast merged segments are written. */
  public static final Option<Long> MERGE_PACE =
      new Option<>(
          "merge.pace",
          ValueType.pace(),
          "64MiB",
          "Maximum bytes per second that compaction writes, in total for all collections. The value"
              + " unlimited removes the limit.");

  /** How often all files are verified. */
  public static final Option<Optional<Duration>> SCRUB_PERIOD =
      new Option<>(
          "scrub.period",
          ValueType.periodOrNone(),
          "24h",
          "How often the scrub verifies the checksums of all files in the background. The value"
              + " none turns the scrub off.");

  /** How fast they are read for that. */
  public static final Option<Long> SCRUB_PACE =
      new Option<>(
          "scrub.pace",
          ValueType.pace(),
          "16MiB",
          "Maximum bytes per second that the scrub reads. The value unlimited removes the limit.");

  /** What opened snapshots take of the memory. */
  public static final Option<OptionalLong> SNAPSHOT_MEMORY =
      new Option<>(
          "snapshot.memory",
          ValueType.orAuto(ValueType.size()),
          "auto",
          "Memory for keeping recently read snapshots open. The most recently read snapshot always"
              + " stays open.");

  /** What the results of filters take of the memory. */
  public static final Option<OptionalLong> FILTER_MEMORY =
      new Option<>(
          "filter.memory",
          ValueType.orAuto(ValueType.size()),
          "auto",
          "Memory for the results of recent filters.");

  /** What the answers to repeated searches take of the memory. */
  public static final Option<OptionalLong> SEARCH_CACHE =
      new Option<>(
          "search.cache",
          ValueType.orAuto(ValueType.sizeOrNone()),
          "auto",
          "Memory for caching the results of repeated searches. The value none turns the cache"
              + " off.");

  /** How long a node may warm up. */
  public static final Option<Duration> SEARCH_WARM_UP =
      new Option<>(
          "search.warm-up",
          ValueType.duration(),
          "30s",
          "Maximum warm-up time, during which the node searches its own data so that the JVM"
              + " compiles the search code. Readiness waits for at most a tenth of this time. The"
              + " value 0s turns the warm-up off.");

  /** The address of REST. */
  public static final Option<String> REST_HOST =
      new Option<>("rest.host", ValueType.host(), "127.0.0.1", "Bind address of REST.");

  /** The port of REST. */
  public static final Option<Integer> REST_PORT =
      new Option<>(
          "rest.port",
          ValueType.port(),
          "8740",
          "Port of the REST API. With 0, the node picks a free port.");

  /** The longest request. */
  public static final Option<Long> REST_MAX_BODY =
      new Option<>("rest.max-body", ValueType.size(), "64MiB", "Maximum size of a request body.");

  /** The longest answer of a scan. */
  public static final Option<Integer> REST_SCAN_LIMIT =
      new Option<>(
          "rest.scan-limit",
          ValueType.integer(1, 1_000_000),
          "10000",
          "Maximum records per REST scan, up to 1000000. Flight has no limit.");

  /** Above the 60 seconds of AWS's load balancers, and the 600 of Google's. */
  public static final Option<Duration> REST_IDLE_TIMEOUT =
      new Option<>(
          "rest.idle-timeout",
          ValueType.duration(),
          "620s",
          "How long an idle REST connection stays open. Keep this value above the idle timeout of"
              + " your load balancer.");

  /** The address of Flight. */
  public static final Option<String> FLIGHT_HOST =
      new Option<>("flight.host", ValueType.host(), "127.0.0.1", "Bind address of Arrow Flight.");

  /** The port of Flight. */
  public static final Option<Integer> FLIGHT_PORT =
      new Option<>(
          "flight.port",
          ValueType.port(),
          "8741",
          "Port of Arrow Flight. With 0, the node picks a free port.");

  /** What a cluster is called. */
  public static final Option<String> CLUSTER_NAME =
      new Option<>(
          "cluster.name",
          ValueType.word(),
          "vicinal",
          "Name of the cluster, the same on all nodes.");

  /** Which of the members this is. */
  public static final Option<String> CLUSTER_NODE =
      new Option<>(
          "cluster.node",
          ValueType.word(),
          "",
          "Name of this node in cluster.members. You can also give the first label of the node's"
              + " host name, such as db1 for db1.example.com.");

  /** Who keeps the records together. */
  public static final Option<List<LogMember>> CLUSTER_MEMBERS =
      new Option<>(
          "cluster.members",
          ValueType.members(),
          "",
          "Comma-separated list of all nodes, each as NAME=HOST:PORT. Leave it empty for a"
              + " standalone node.");

  /** How many nodes have each shard. */
  public static final Option<Integer> CLUSTER_REPLICAS =
      new Option<>(
          "cluster.replicas",
          ValueType.replicas(),
          "0",
          "Replication factor of new collections, from 3 to 99. If the value is 0 or exceeds the"
              + " number of nodes, every node holds every shard.");

  /** The failure domain of this node. */
  public static final Option<String> CLUSTER_ZONE =
      new Option<>(
          "cluster.zone", ValueType.word(), "", "This node's failure domain, such as a rack.");

  /** Where a node listens for the others. */
  public static final Option<Optional<String>> CLUSTER_HOST =
      new Option<>(
          "cluster.host",
          ValueType.optionalHost(),
          "",
          "Bind address of the Raft port. If empty, the node binds to its host in"
              + " cluster.members.");

  /** Whose certificates nodes show each other. */
  public static final Option<Optional<Path>> CLUSTER_AUTHORITIES =
      new Option<>(
          "cluster.authorities",
          ValueType.optionalPath(),
          "",
          "Trust store for mutual TLS between nodes, in PEM. Required unless all nodes use loopback"
              + " addresses.");

  /** Whether the replicas of unavailable nodes are replaced. */
  public static final Option<Replacement.Mode> REPLACEMENT_MODE =
      new Option<>(
          "cluster.replacement.mode",
          ValueType.oneOf(Replacement.Mode.class),
          "auto",
          "Whether the replicas of an unavailable node are rebuilt on other nodes: always, never or"
              + " auto. With auto, they are rebuilt unless a release before 0.3 created the"
              + " cluster.");

  /** After how long they are. */
  public static final Option<Duration> REPLACEMENT_AFTER =
      new Option<>(
          "cluster.replacement.after",
          ValueType.period(),
          "30m",
          "How long a node must be unavailable before its replicas are replaced.");

  /** How many at a time. */
  public static final Option<Integer> REPLACEMENT_COPIES =
      new Option<>(
          "cluster.replacement.copies",
          ValueType.integer(1, 1000),
          "2",
          "Limit on concurrent replica copies. No replacement begins while this many replicas are"
              + " being copied in the cluster.");

  /** Whether shards are balanced without a command. */
  public static final Option<BalanceMode> BALANCE_MODE =
      new Option<>(
          "cluster.balance.mode",
          ValueType.oneOf(BalanceMode.class),
          "manual",
          "Whether the cluster balances replicas and leaders by itself: auto or manual.");

  /** The size above which shards are split without a command. */
  public static final Option<Long> SPLIT_SIZE =
      new Option<>(
          "cluster.balance.split-size",
          ValueType.sizeOrNone(),
          "none",
          "Size of a shard above which a cluster doubles the shards of that collection, or none.");

  /** Spares the collections whose applications may rely on a single shard. */
  public static final Option<Integer> SPLIT_MIN_SHARDS =
      new Option<>(
          "cluster.balance.split-min-shards",
          ValueType.integer(1, CollectionSpec.MAX_SHARDS),
          "1",
          "Number of shards that a collection needs before a cluster splits it by itself.");

  /** The clusters that federations may read. */
  public static final Option<Optional<Path>> FEDERATION_CLUSTERS_FILE =
      new Option<>(
          "federation.clusters-file",
          ValueType.optionalPath(),
          "",
          "File that lists the clusters that federations can read. Each cluster must have the same"
              + " name on all nodes. The file is read at startup.");

  /** Where directories may be attached from. */
  public static final Option<List<LakeLocation>> LAKE_LOCATIONS =
      new Option<>(
          "lake.locations",
          ValueType.locations(),
          "",
          "Comma-separated prefixes under which index directories may be attached, as in"
              + " s3://bucket/prefix,file:/mnt/lake.");

  /** How soon new versions are served. */
  public static final Option<Duration> LAKE_POLL_INTERVAL =
      new Option<>(
          "lake.poll-interval",
          ValueType.interval(),
          "10s",
          "How often the node checks an attached directory for a new version.");

  /** Where the cache of the lake is. */
  public static final Option<Optional<Path>> LAKE_CACHE_DIRECTORY =
      new Option<>(
          "lake.cache-directory",
          ValueType.optionalPath(),
          "",
          "Directory of the cache for attached directories. Each node needs its own. If empty, the"
              + " cache is in lake-cache in the data directory.");

  /** How large that is. */
  public static final Option<Long> LAKE_CACHE_SIZE =
      new Option<>(
          "lake.cache-size",
          ValueType.sizeFrom(16),
          "1GiB",
          "Disk space of the cache for all attached directories, at least 16MiB.");

  /** The region of the buckets of the lake. */
  public static final Option<String> LAKE_S3_REGION =
      new Option<>(
          "lake.s3.region",
          ValueType.word(),
          "",
          "Region of the buckets that hold attached directories. If empty, the node uses"
              + " AWS_REGION, or us-east-1 if that variable is not set.");

  /** Where their store answers. */
  public static final Option<Optional<URI>> LAKE_S3_ENDPOINT =
      new Option<>(
          "lake.s3.endpoint",
          ValueType.endpoint(),
          "",
          "Address of an S3-compatible object store. Leave it empty for AWS.");

  /** How requests name the bucket. */
  public static final Option<S3Options.Addressing> LAKE_S3_ADDRESSING =
      new Option<>(
          "lake.s3.addressing",
          ValueType.oneOf(S3Options.Addressing.class),
          "auto",
          "How requests name the bucket: path (in the URL path), virtual (in the host name) or"
              + " auto. With auto, the node uses path only if an endpoint is set.");

  /** Who signed the certificate of the store. */
  public static final Option<Optional<Path>> LAKE_S3_AUTHORITIES =
      new Option<>(
          "lake.s3.authorities",
          ValueType.optionalPath(),
          "",
          "Trust store for the S3 endpoint, in PEM. If empty, the JVM's default trust store is"
              + " used.");

  /** The keys of the store. */
  public static final Option<Optional<Path>> LAKE_S3_CREDENTIALS_FILE =
      new Option<>(
          "lake.s3.credentials-file",
          ValueType.optionalPath(),
          "",
          "AWS credentials file with a default profile. If empty, the AWS SDK looks for credentials"
              + " in its usual sources.");

  /** How long a failing store is tried. */
  public static final Option<Integer> LAKE_S3_ATTEMPTS =
      new Option<>(
          "lake.s3.attempts",
          ValueType.integer(1, 1000),
          "5",
          "Maximum number of attempts for each request to S3, Azure or Google Cloud Storage before"
              + " the read fails. The pause between attempts grows to one second.");

  /** When the store counts as stalled. */
  public static final Option<Duration> LAKE_S3_TIMEOUT =
      new Option<>(
          "lake.s3.timeout",
          ValueType.interval(),
          "3s",
          "How long the node waits for data from S3, Azure or Google Cloud Storage before an"
              + " attempt fails.");

  /** Where shared collections keep their segments. */
  public static final Option<Optional<LakeLocation>> SHARED_LOCATION =
      new Option<>(
          "shared.location",
          ValueType.location(),
          "",
          "Where shared collections store their segments, as in s3://bucket/prefix or"
              + " file:/mnt/volume/vicinal. Use the same value on all nodes, and for nothing"
              + " else.");

  /** How much of that stays on the local disk. */
  public static final Option<OptionalLong> SHARED_CACHE_SIZE =
      new Option<>(
          "shared.cache-size",
          ValueType.orAuto(ValueType.sizeFrom(16)),
          "auto",
          "Disk space for the local copies of shared segments, at least 16MiB. The value auto means"
              + " half of the disk of the data directory.");

  /** How often the store gets the state of a shared collection. */
  public static final Option<Duration> SHARED_VERSION_INTERVAL =
      new Option<>(
          "shared.version-interval",
          ValueType.interval(),
          "1m",
          "How often a shared collection that has changed publishes a version in the store. A"
              + " standby lacks the writes since the last version.");

  /** For how long readers can finish with a version. */
  public static final Option<Duration> SHARED_VERSION_RETENTION =
      new Option<>(
          "shared.version-retention",
          ValueType.interval(),
          "5m",
          "How long a version stays in the store after the next one is published. Keep it above the"
              + " standby's lake.poll-interval plus the time of its longest scan.");

  /** The region of that bucket. */
  public static final Option<String> SHARED_S3_REGION =
      new Option<>(
          "shared.s3.region",
          ValueType.word(),
          "",
          "Region of the bucket of shared segments. If empty, the node uses AWS_REGION, or"
              + " us-east-1 if that variable is not set.");

  /** Where that store answers. */
  public static final Option<Optional<URI>> SHARED_S3_ENDPOINT =
      LAKE_S3_ENDPOINT.named("shared.s3.endpoint");

  /** How requests name the bucket. */
  public static final Option<S3Options.Addressing> SHARED_S3_ADDRESSING =
      LAKE_S3_ADDRESSING.named("shared.s3.addressing");

  /** Who signed the certificate of the store. */
  public static final Option<Optional<Path>> SHARED_S3_AUTHORITIES =
      LAKE_S3_AUTHORITIES.named("shared.s3.authorities");

  /** The keys of the store. */
  public static final Option<Optional<Path>> SHARED_S3_CREDENTIALS_FILE =
      LAKE_S3_CREDENTIALS_FILE.named("shared.s3.credentials-file");

  /** How long a failing store is tried. */
  public static final Option<Integer> SHARED_S3_ATTEMPTS =
      new Option<>(
          "shared.s3.attempts",
          ValueType.integer(1, 1000),
          "5",
          "Maximum number of attempts for each request to S3, Azure or Google Cloud Storage before"
              + " an upload or a download starts over.");

  /** The keys of Azure's accounts. */
  public static final Option<Optional<Path>> AZURE_CREDENTIALS_FILE =
      new Option<>(
          "azure.credentials-file",
          ValueType.keyFile(),
          "",
          "File with one connection string on each line, for the Azure storage accounts that the"
              + " node uses. If empty, the node signs in with its Microsoft Entra identity.");

  /** The key for Google's buckets. */
  public static final Option<Optional<Path>> GCS_CREDENTIALS_FILE =
      new Option<>(
          "gcs.credentials-file",
          ValueType.keyFile(),
          "",
          "File with the JSON key of a Google service account. If empty, the node uses Google's"
              + " Application Default Credentials.");

  /** Where Google's store answers. */
  public static final Option<Optional<URI>> GCS_ENDPOINT =
      new Option<>(
          "gcs.endpoint",
          ValueType.endpoint(),
          "",
          "Address of a private endpoint or an emulator of Google Cloud Storage. Leave it empty for"
              + " Google's public address.");

  /** Embedding models beside the built-in one. */
  public static final Option<Optional<Path>> EMBEDDING_MODELS =
      new Option<>(
          "embedding.models",
          ValueType.optionalPath(),
          "",
          "Directory of the embedding models for searches by text, with one folder for each model."
              + " The directory is read at startup.");

  /** Models that rerank the hits of searches. */
  public static final Option<Optional<Path>> RERANKING_MODELS =
      new Option<>(
          "reranking.models",
          ValueType.optionalPath(),
          "",
          "Directory of the models that rerank searches, with one folder for each model. The"
              + " directory is read at startup.");

  /** How log lines look. */
  public static final Option<LogFormat> LOG_FORMAT =
      new Option<>(
          "log.format",
          ValueType.oneOf(LogFormat.class),
          "text",
          "Format of the log: text for plain text, or ecs for JSON lines in the Elastic Common"
              + " Schema.");

  /** Which log lines there are. */
  public static final Option<LogLevel> LOG_LEVEL =
      new Option<>(
          "log.level",
          ValueType.oneOf(LogLevel.class),
          "info",
          "One of error, warn, info, debug and trace.");

  /** From when on a search is slow. */
  public static final Option<Optional<Duration>> LOG_SLOW_SEARCH =
      new Option<>(
          "log.slow-search",
          ValueType.durationOrNone(),
          "1s",
          "Searches that take at least this long are logged with their plans. The value none turns"
              + " this logging off.");

  /** How long the node still takes requests after it was told to stop. */
  public static final Option<Duration> SHUTDOWN_DRAIN =
      new Option<>(
          "shutdown.drain",
          ValueType.duration(),
          "0s",
          "How long a stopping node keeps serving requests, so that load balancers have time to"
              + " notice the shutdown.");

  /** How long requests may take to finish. */
  public static final Option<Duration> SHUTDOWN_DEADLINE =
      new Option<>(
          "shutdown.deadline",
          ValueType.duration(),
          "30s",
          "How long a stopping node waits for running requests to finish, after shutdown.drain has"
              + " passed.");

  /** The table, in the order of the documentation. */
  public static final List<Option<?>> ALL =
      List.of(
          DATA_DIRECTORY,
          DROP_RETENTION,
          ENCRYPTION_KEY,
          ENCRYPTION_FORMER_KEY,
          ACCESS_ADMIN_KEY_FILE,
          ACCESS_LEADERLESS_TIMEOUT,
          AUDIT_DIRECTORY,
          AUDIT_MAX_SIZE,
          TLS_CERTIFICATE,
          TLS_KEY,
          TLS_CLIENT_AUTHORITIES,
          BACKUPS_DIRECTORY,
          BACKUPS_COMPRESSION,
          BACKUPS_S3_URI,
          BACKUPS_S3_REGION,
          BACKUPS_S3_ENDPOINT,
          BACKUPS_S3_ADDRESSING,
          BACKUPS_S3_AUTHORITIES,
          BACKUPS_S3_CREDENTIALS_FILE,
          BACKUPS_S3_ATTEMPTS,
          BACKUPS_AZURE_URI,
          BACKUPS_GCS_URI,
          MERGE_PACE,
          SCRUB_PERIOD,
          SCRUB_PACE,
          SNAPSHOT_MEMORY,
          FILTER_MEMORY,
          SEARCH_CACHE,
          SEARCH_WARM_UP,
          REST_HOST,
          REST_PORT,
          REST_MAX_BODY,
          REST_SCAN_LIMIT,
          REST_IDLE_TIMEOUT,
          FLIGHT_HOST,
          FLIGHT_PORT,
          CLUSTER_NAME,
          CLUSTER_NODE,
          CLUSTER_MEMBERS,
          CLUSTER_REPLICAS,
          CLUSTER_ZONE,
          CLUSTER_HOST,
          CLUSTER_AUTHORITIES,
          REPLACEMENT_MODE,
          REPLACEMENT_AFTER,
          REPLACEMENT_COPIES,
          BALANCE_MODE,
          SPLIT_SIZE,
          SPLIT_MIN_SHARDS,
          FEDERATION_CLUSTERS_FILE,
          LAKE_LOCATIONS,
          LAKE_POLL_INTERVAL,
          LAKE_CACHE_DIRECTORY,
          LAKE_CACHE_SIZE,
          LAKE_S3_REGION,
          LAKE_S3_ENDPOINT,
          LAKE_S3_ADDRESSING,
          LAKE_S3_AUTHORITIES,
          LAKE_S3_CREDENTIALS_FILE,
          LAKE_S3_ATTEMPTS,
          LAKE_S3_TIMEOUT,
          SHARED_LOCATION,
          SHARED_CACHE_SIZE,
          SHARED_VERSION_INTERVAL,
          SHARED_VERSION_RETENTION,
          SHARED_S3_REGION,
          SHARED_S3_ENDPOINT,
          SHARED_S3_ADDRESSING,
          SHARED_S3_AUTHORITIES,
          SHARED_S3_CREDENTIALS_FILE,
          SHARED_S3_ATTEMPTS,
          AZURE_CREDENTIALS_FILE,
          GCS_CREDENTIALS_FILE,
          GCS_ENDPOINT,
          EMBEDDING_MODELS,
          RERANKING_MODELS,
          LOG_FORMAT,
          LOG_LEVEL,
          LOG_SLOW_SEARCH,
          SHUTDOWN_DRAIN,
          SHUTDOWN_DEADLINE);

  private Options() {}
}
