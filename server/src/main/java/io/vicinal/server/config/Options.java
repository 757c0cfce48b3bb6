package io.vicinal.server.config;

import io.vicinal.cluster.log.LogMember;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.KeyReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Every option there is. */
public final class Options {
  /** Where the node keeps its files. */
  public static final Option<Path> DATA_DIRECTORY =
      new Option<>(
          "data.directory",
          ValueType.path(),
          "data",
          "Where the node keeps its files; created if absent, and refused if others keep files"
              + " there. One process at a time may use it.");

  /** The key under which the files are encrypted. */
  public static final Option<Optional<KeyReference>> ENCRYPTION_KEY =
      new Option<>(
          "encryption.key",
          ValueType.keyReference(),
          "",
          "The key under which everything in the data directory is encrypted; settled by the first"
              + " start. Without one the files can be read by whoever reads the disk.");

  /** The key that was in its place. */
  public static final Option<Optional<KeyReference>> ENCRYPTION_FORMER_KEY =
      new Option<>(
          "encryption.former-key",
          ValueType.keyReference(),
          "",
          "The key that was in the place of encryption.key; needed for the first start after the"
              + " change.");

  /** A key that opens everything. */
  public static final Option<Optional<Path>> ACCESS_ADMIN_KEY_FILE =
      new Option<>(
          "access.admin-key-file",
          ValueType.optionalPath(),
          "",
          "A file with an API key of 32 characters or more, whose owner may do everything beside"
              + " those that bin/vicinal keys makes. With it every request needs a key from the"
              + " first start on.");

  /** What the node shows of itself over TLS. */
  public static final Option<Optional<Path>> TLS_CERTIFICATE =
      new Option<>(
          "tls.certificate",
          ValueType.optionalPath(),
          "",
          "The node's certificate in PEM, followed by those who signed it. With it REST and Arrow"
              + " Flight speak TLS only. Read again when it changes.");

  /** Its private key. */
  public static final Option<Optional<Path>> TLS_KEY =
      new Option<>(
          "tls.key",
          ValueType.optionalPath(),
          "",
          "The private key of the certificate in PEM (PKCS #8). Read again when it changes.");

  /** Whose certificates clients show. */
  public static final Option<Optional<Path>> TLS_CLIENT_AUTHORITIES =
      new Option<>(
          "tls.client-authorities",
          ValueType.optionalPath(),
          "",
          "Certificates in PEM. With them every client must show one that one of these signed.");

  /** Where backups are. */
  public static final Option<Optional<Path>> BACKUPS_DIRECTORY =
      new Option<>(
          "backups.directory",
          ValueType.optionalPath(),
          "",
          "Where backups are kept, best on another disk; without it there are none. One node at a"
              + " time may use it.");

  /** How backups are written. */
  public static final Option<Compression> BACKUPS_COMPRESSION =
      new Option<>(
          "backups.compression",
          ValueType.oneOf(Compression.class),
          "none",
          "How the files of new backups are compressed. Vectors of embedding models shrink by a"
              + " twelfth only.");

  /** How fast merged segments are written. */
  public static final Option<Long> MERGE_PACE =
      new Option<>(
          "merge.pace",
          ValueType.pace(),
          "64MiB",
          "How fast segments that are merged in the background are written, those of all"
              + " collections together, so that searches and writes have the disk.");

  /** What opened snapshots take of the memory. */
  public static final Option<Long> SNAPSHOT_MEMORY =
      new Option<>(
          "snapshot.memory",
          ValueType.size(),
          "512MiB",
          "How much memory snapshots that were read may take, so that they need not be opened"
              + " again; the last one stays open in any case.");

  /** What the results of filters take of the memory. */
  public static final Option<Long> FILTER_MEMORY =
      new Option<>(
          "filter.memory",
          ValueType.size(),
          "64MiB",
          "How much memory the rows that passed recent filters may take, those of all collections"
              + " together, so that a filter that comes again need not be evaluated.");

  /** What the answers to repeated searches take of the memory. */
  public static final Option<Long> SEARCH_CACHE =
      new Option<>(
          "search.cache",
          ValueType.sizeOrNone(),
          "32MiB",
          "How much memory the answers to repeated searches may take. They are never stale; switch"
              + " the cache off to measure searches.");

  /** The address of REST. */
  public static final Option<String> REST_HOST =
      new Option<>(
          "rest.host",
          ValueType.host(),
          "127.0.0.1",
          "The address REST listens on. One that other machines reach needs TLS and"
              + " access.admin-key-file.");

  /** The port of REST. */
  public static final Option<Integer> REST_PORT =
      new Option<>("rest.port", ValueType.port(), "8740", "The port of REST.");

  /** The longest request. */
  public static final Option<Long> REST_MAX_BODY =
      new Option<>(
          "rest.max-body",
          ValueType.size(),
          "64MiB",
          "The longest body of a request; a longer one is refused with status 413.");

  /** The longest answer of a scan. */
  public static final Option<Integer> REST_SCAN_LIMIT =
      new Option<>(
          "rest.scan-limit",
          ValueType.integer(1, 1_000_000),
          "10000",
          "The most records one scan over REST returns; Flight streams any number.");

  /** The address of Flight. */
  public static final Option<String> FLIGHT_HOST =
      new Option<>(
          "flight.host",
          ValueType.host(),
          "127.0.0.1",
          "The address Arrow Flight listens on. One that other machines reach needs TLS and"
              + " access.admin-key-file.");

  /** The port of Flight. */
  public static final Option<Integer> FLIGHT_PORT =
      new Option<>("flight.port", ValueType.port(), "8741", "The port of Arrow Flight.");

  /** What a cluster is called. */
  public static final Option<String> CLUSTER_NAME =
      new Option<>(
          "cluster.name",
          ValueType.word(),
          "vicinal",
          "The name of the cluster, the same on each of its nodes.");

  /** Which of the members this is. */
  public static final Option<String> CLUSTER_NODE =
      new Option<>(
          "cluster.node", ValueType.word(), "", "The name of this node among cluster.members.");

  /** Who keeps the records together. */
  public static final Option<List<LogMember>> CLUSTER_MEMBERS =
      new Option<>(
          "cluster.members",
          ValueType.members(),
          "",
          "The nodes of the cluster, the same list on each: NAME=HOST:PORT, with a port that only"
              + " the other nodes use. Three nodes go on when one is gone, five without two. Empty"
              + " for a node alone.");

  /** How many nodes have each shard. */
  public static final Option<Integer> CLUSTER_REPLICAS =
      new Option<>(
          "cluster.replicas",
          ValueType.replicas(),
          "0",
          "How many nodes have each shard of a new collection; 0 for all of them, as is any number"
              + " above theirs. With three replicas a shard goes on when one of them is gone. An"
              + " even number bears no more than the one below it.");

  /** The failure domain of this node. */
  public static final Option<String> CLUSTER_ZONE =
      new Option<>(
          "cluster.zone",
          ValueType.word(),
          "",
          "The failure domain of this node, such as a rack or an availability zone. The replicas of"
              + " a shard are kept in different zones where possible.");

  /** Whose certificates nodes show each other. */
  public static final Option<Optional<Path>> CLUSTER_AUTHORITIES =
      new Option<>(
          "cluster.authorities",
          ValueType.optionalPath(),
          "",
          "Certificates in PEM. With them the nodes talk over TLS, and each shows tls.certificate,"
              + " which one of these must have signed. Needed for nodes on several machines.");

  /** The clusters that federations may read. */
  public static final Option<Optional<Path>> FEDERATION_CLUSTERS_FILE =
      new Option<>(
          "federation.clusters-file",
          ValueType.optionalPath(),
          "",
          "A YAML file with the names, addresses and API key files of the other clusters that"
              + " federations may read; the same names on each node. Read at the start.");

  /** How log lines look. */
  public static final Option<LogFormat> LOG_FORMAT =
      new Option<>(
          "log.format",
          ValueType.oneOf(LogFormat.class),
          "text",
          "How log lines look: text for people, or one JSON object a line in the Elastic Common"
              + " Schema.");

  /** Which log lines there are. */
  public static final Option<LogLevel> LOG_LEVEL =
      new Option<>(
          "log.level", ValueType.oneOf(LogLevel.class), "info", "The least severe lines logged.");

  /** How long the node still takes requests after it was told to stop. */
  public static final Option<Duration> SHUTDOWN_DRAIN =
      new Option<>(
          "shutdown.drain",
          ValueType.duration(),
          "0s",
          "How long a stopping node still takes requests while /readyz already answers 503, so that"
              + " load balancers notice.");

  /** How long requests may take to finish. */
  public static final Option<Duration> SHUTDOWN_DEADLINE =
      new Option<>(
          "shutdown.deadline",
          ValueType.duration(),
          "30s",
          "How long a stopping node waits for the requests that are running.");

  /** The table, in the order of the documentation. */
  public static final List<Option<?>> ALL =
      List.of(
          DATA_DIRECTORY,
          ENCRYPTION_KEY,
          ENCRYPTION_FORMER_KEY,
          ACCESS_ADMIN_KEY_FILE,
          TLS_CERTIFICATE,
          TLS_KEY,
          TLS_CLIENT_AUTHORITIES,
          BACKUPS_DIRECTORY,
          BACKUPS_COMPRESSION,
          MERGE_PACE,
          SNAPSHOT_MEMORY,
          FILTER_MEMORY,
          SEARCH_CACHE,
          REST_HOST,
          REST_PORT,
          REST_MAX_BODY,
          REST_SCAN_LIMIT,
          FLIGHT_HOST,
          FLIGHT_PORT,
          CLUSTER_NAME,
          CLUSTER_NODE,
          CLUSTER_MEMBERS,
          CLUSTER_REPLICAS,
          CLUSTER_ZONE,
          CLUSTER_AUTHORITIES,
          FEDERATION_CLUSTERS_FILE,
          LOG_FORMAT,
          LOG_LEVEL,
          SHUTDOWN_DRAIN,
          SHUTDOWN_DEADLINE);

  private Options() {}
}
