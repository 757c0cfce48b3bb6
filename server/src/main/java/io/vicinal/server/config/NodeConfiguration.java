package io.vicinal.server.config;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.rebalance.BalancePolicy;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.KeyReference;
import io.vicinal.core.memory.MemoryBudget;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Everything a node is told.
 *
 * @param dataDirectory where its files are
 * @param keys where the keys of the files are
 * @param access who may use it
 * @param tls how it proves who it is
 * @param backups where copies of snapshots are
 * @param engine how the collections use memory and disk
 * @param rest the REST listener
 * @param flight the Flight listener
 * @param cluster which nodes it works with
 * @param federation which other clusters it may read
 * @param lake which directories it may attach
 * @param clouds how it reaches the stores of Azure and Google
 * @param log what it logs
 * @param shutdown how it stops
 */
public record NodeConfiguration(
    Path dataDirectory,
    Keys keys,
    Access access,
    Tls tls,
    Backups backups,
    Engine engine,
    Rest rest,
    Flight flight,
    Cluster cluster,
    Federation federation,
    Lake lake,
    CloudOptions clouds,
    Log log,
    Shutdown shutdown) {

  /** Refuses to be reached by others without proof of who is who. */
  private NodeConfiguration requireProtected() {
    if (tls.certificate().isEmpty() || access.adminKeyFile().isEmpty()) {
      requireLoopback(Options.REST_HOST, rest.host());
      requireLoopback(Options.FLIGHT_HOST, flight.host());
    }
    cluster.requireProtected(tls);
    access.checkAudit(dataDirectory);
    return this;
  }

  private static void requireLoopback(Option<String> option, String host) {
    if (!isLoopback(host)) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          option.key()
              + " is '"
              + host
              + "', which other machines may reach; expected a loopback address such as 127.0.0.1,"
              + " or "
              + Options.TLS_CERTIFICATE.key()
              + ", "
              + Options.TLS_KEY.key()
              + " and "
              + Options.ACCESS_ADMIN_KEY_FILE.key()
              + " besides");
    }
  }

  /** Whether only this machine reaches an address; a name that is not known yet may be any. */
  public static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /**
   * The keys of the files.
   *
   * @param key under which they are encrypted, if they are
   * @param former the one before, while it is changed
   */
  public record Keys(Optional<KeyReference> key, Optional<KeyReference> former) {
    /** Files are not encrypted. */
    public static final Keys NONE = new Keys(Optional.empty(), Optional.empty());

    /**
     * Finds the keys.
     *
     * @param environment the variables of the process
     * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when one is not there, or
     *     there is but a former one
     */
    public Encryption resolve(Map<String, String> environment) {
      if (key.isEmpty() && former.isPresent()) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            Options.ENCRYPTION_FORMER_KEY.key()
                + " is "
                + former.get()
                + " and "
                + Options.ENCRYPTION_KEY.key()
                + " is not set; expected the key that takes its place");
      }
      return new Encryption(
          Stream.concat(
                  key.stream().map(each -> each.resolve(environment)),
                  former.stream().map(each -> resolveFormer(each, environment)))
              .toList());
    }

    private static KeyEncryptionKey resolveFormer(
        KeyReference former, Map<String, String> environment) {
      try {
        return former.resolve(environment);
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(),
            "%s: %s. If the rotation has finished, remove this setting; otherwise put the key back"
                .formatted(Options.ENCRYPTION_FORMER_KEY.key(), e.getMessage()),
            e);
      }
    }
  }

  /**
   * Who may use the node.
   *
   * @param adminKeyFile has API keys whose owners may do everything
   * @param auditDirectory of the audit log, if there is to be one
   * @param auditBytes how large that may be
   * @param leaderlessTimeout how long stored keys are accepted without a leader; empty for ever
   */
  public record Access(
      Optional<Path> adminKeyFile,
      Optional<Path> auditDirectory,
      long auditBytes,
      Optional<Duration> leaderlessTimeout) {
    private static final long LEAST_AUDIT_BYTES = 1 << 20;

    /** Whoever has one of the node's keys, or anybody while there is none. */
    public static final Access BY_KEYS =
        new Access(Optional.empty(), Optional.empty(), LEAST_AUDIT_BYTES, Optional.empty());

    private void checkAudit(Path data) {
      if (auditBytes < LEAST_AUDIT_BYTES) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            Options.AUDIT_MAX_SIZE.key() + " is " + auditBytes + " bytes; expected 1MiB or more");
      }
      Path owned = data.toAbsolutePath().normalize();
      if (auditDirectory.isPresent()
          && auditDirectory.get().toAbsolutePath().normalize().startsWith(owned)) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "%s is %s; expected a directory outside the data directory %s"
                .formatted(Options.AUDIT_DIRECTORY.key(), auditDirectory.get(), data));
      }
    }
  }

  /**
   * How the node proves who it is, and has its clients do so. Files in PEM.
   *
   * @param certificate of the node, with those who signed it; without it nothing is encrypted
   * @param key the private key of it
   * @param clientAuthorities who may have signed the certificates of clients; without it they need
   *     none
   */
  public record Tls(
      Optional<Path> certificate, Optional<Path> key, Optional<Path> clientAuthorities) {
    /** Nothing is encrypted on its way. */
    public static final Tls NONE = new Tls(Optional.empty(), Optional.empty(), Optional.empty());

    /** Refuses one file without the other. */
    public Tls {
      if (certificate.isPresent() != key.isPresent()
          || (clientAuthorities.isPresent() && certificate.isEmpty())) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            (certificate.isPresent() ? Options.TLS_KEY : Options.TLS_CERTIFICATE).key()
                + " is not set, and another option of TLS is; expected both "
                + Options.TLS_CERTIFICATE.key()
                + " and "
                + Options.TLS_KEY.key());
      }
    }
  }

  /**
   * Copies of snapshots.
   *
   * @param directory that of the store {@code directory}
   * @param compression of the files of new ones
   * @param s3Uri the bucket and prefix of the store {@code s3}
   * @param s3 how that is reached
   * @param azureUri the container and prefix of the store {@code azure}
   * @param gcsUri the bucket and prefix of the store {@code gcs}
   */
  public record Backups(
      Optional<Path> directory,
      Compression compression,
      Optional<LakeLocation> s3Uri,
      S3Options s3,
      Optional<LakeLocation> azureUri,
      Optional<LakeLocation> gcsUri) {
    /** There are none. */
    public static final Backups NONE = of(Settings.of());

    private static Backups of(Settings settings) {
      return new Backups(
          settings.value(Options.BACKUPS_DIRECTORY),
          settings.value(Options.BACKUPS_COMPRESSION),
          settings.value(Options.BACKUPS_S3_URI),
          S3Options.ofBackups(settings),
          settings.value(Options.BACKUPS_AZURE_URI),
          settings.value(Options.BACKUPS_GCS_URI));
    }

    /** The locations in object stores, the default one first. */
    public List<LakeLocation> inBuckets() {
      return Stream.of(s3Uri, azureUri, gcsUri).flatMap(Optional::stream).toList();
    }

    /** The option that names the location of backups in a cloud. */
    public static String optionOf(Bucket.Cloud cloud) {
      return "backups." + cloud.label() + ".uri";
    }
  }

  /**
   * The engine behind the collections. Sizes that are empty follow the memory budget.
   *
   * @param mergeBytesPerSecond how fast merged segments are written; {@link Long#MAX_VALUE} is no
   *     limit
   * @param snapshotBytes what opened snapshots may take of the memory
   * @param filterBytes what the rows that passed recent filters may take of it
   * @param searchCacheBytes what the answers to repeated searches may take of it; 0 for no cache
   * @param warmUp how long a node may search its own data, a tenth of it before it is ready
   * @param models a directory with the folders of embedding models
   * @param rerankers a directory with the folders of reranking models
   * @param scrub how files are verified in the background
   * @param dropRetention for how long dropped and replaced collections are kept
   * @param sharing the store of shared collections
   */
  public record Engine(
      long mergeBytesPerSecond,
      OptionalLong snapshotBytes,
      OptionalLong filterBytes,
      OptionalLong searchCacheBytes,
      Duration warmUp,
      Optional<Path> models,
      Optional<Path> rerankers,
      Scrubbing scrub,
      Optional<Duration> dropRetention,
      Optional<Sharing> sharing) {

    /** An engine without a warm-up. */
    public Engine(
        long mergeBytesPerSecond,
        OptionalLong snapshotBytes,
        OptionalLong filterBytes,
        OptionalLong searchCacheBytes) {
      this(
          mergeBytesPerSecond,
          snapshotBytes,
          filterBytes,
          searchCacheBytes,
          Duration.ZERO,
          Optional.empty(),
          Optional.empty(),
          Scrubbing.of(Settings.of()),
          Optional.empty(),
          Optional.empty());
    }

    /** The options of a node with that memory. */
    public ShardedOptions within(MemoryBudget budget) {
      ShardedOptions usual = ShardedOptions.within(budget);
      return usual
          .withMergePace(mergeBytesPerSecond)
          .withSnapshotMemory(snapshotBytes.orElse(usual.storage().snapshotBytes()))
          .withFilterMemory(filterBytes.orElse(usual.storage().filterBytes()))
          .withSearchCache(searchCacheBytes.orElse(usual.searchCacheBytes()));
    }
  }

  /**
   * The store of shared collections.
   *
   * @param s3 how it is reached, if it is a bucket
   * @param cacheBytes the disk space for its local copies; half of the disk if empty
   */
  public record Sharing(
      LakeLocation location,
      S3Options s3,
      OptionalLong cacheBytes,
      SharedLocation.VersionTimes versions) {
    /** The store that some settings name, if they do. */
    public static Optional<Sharing> of(Settings settings) {
      Optional<LakeLocation> location = settings.value(Options.SHARED_LOCATION);
      // Both would keep their owner and their keys under the same names.
      if (location.isPresent() && Backups.of(settings).inBuckets().contains(location.get())) {
        String other = Backups.optionOf(location.get().bucket().orElseThrow().cloud());
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "%s is %s, as %s is; expected a prefix of its own"
                .formatted(Options.SHARED_LOCATION.key(), location.get(), other));
      }
      return location.map(place ->
          new Sharing(
              place,
              S3Options.ofShared(settings),
              settings.value(Options.SHARED_CACHE_SIZE),
              new SharedLocation.VersionTimes(
                  settings.value(Options.SHARED_VERSION_INTERVAL),
                  settings.value(Options.SHARED_VERSION_RETENTION))));
    }
  }

  /**
   * The scrub.
   *
   * @param period from one pass to the next; empty for none
   * @param bytesPerSecond how fast it reads; {@link Long#MAX_VALUE} is no limit
   */
  public record Scrubbing(Optional<Duration> period, long bytesPerSecond) {
    private static Scrubbing of(Settings settings) {
      return new Scrubbing(
          settings.value(Options.SCRUB_PERIOD), settings.value(Options.SCRUB_PACE));
    }
  }

  /**
   * REST.
   *
   * @param host the address
   * @param port 0 for any free one
   * @param maxBodyBytes the longest body of a request
   * @param scanLimit the most records one scan returns
   * @param idleTimeout how long a connection stays open between requests; zero for no limit
   */
  public record Rest(
      String host, int port, long maxBodyBytes, int scanLimit, Duration idleTimeout) {
    /** With the default idle timeout. */
    public Rest(String host, int port, long maxBodyBytes, int scanLimit) {
      this(host, port, maxBodyBytes, scanLimit, Settings.of().value(Options.REST_IDLE_TIMEOUT));
    }
  }

  /**
   * Arrow Flight.
   *
   * @param host the address
   * @param port 0 for any free one
   */
  public record Flight(String host, int port) {}

  /**
   * The replicas of shards.
   *
   * @param factor of a new collection; 0 for all nodes
   * @param replacement of those on unavailable nodes
   * @param balance what the cluster moves and splits without a command
   */
  public record Replication(int factor, Replacement replacement, BalancePolicy balance) {
    private static Replication of(Settings settings) {
      return new Replication(
          settings.value(Options.CLUSTER_REPLICAS),
          Replacement.of(settings),
          new BalancePolicy(
              settings.value(Options.BALANCE_MODE) == BalanceMode.AUTO,
              settings.value(Options.SPLIT_SIZE),
              settings.value(Options.SPLIT_MIN_SHARDS)));
    }
  }

  /**
   * The nodes that keep every log together.
   *
   * @param name of the cluster
   * @param node the name of this one
   * @param members all of them; none for a node alone
   * @param replication how many of them have each shard
   * @param zone the failure domain of this one; empty if none
   * @param host where this one listens for them; empty for its host among the members
   * @param authorities who signed the certificates that they show each other; without them they
   *     talk in clear text
   */
  public record Cluster(
      String name,
      String node,
      List<LogMember> members,
      Replication replication,
      String zone,
      Optional<String> host,
      Optional<Path> authorities) {

    /** A node without others. */
    public static final Cluster NONE =
        new Cluster(
            "",
            "",
            List.of(),
            Replication.of(Settings.of()),
            "",
            Optional.empty(),
            Optional.empty());

    /** Finds a node by the first label of its host, which is all that a pod knows of itself. */
    public Cluster {
      String given = node;
      List<LogMember> onHost =
          members.stream().filter(member -> (member.host() + ".").startsWith(given + ".")).toList();
      if (onHost.size() == 1 && members.stream().noneMatch(each -> each.node().equals(given))) {
        node = onHost.get(0).node();
      }
    }

    private void requireProtected(Tls tls) {
      if (authorities.isPresent() && tls.certificate().isEmpty()) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            Options.CLUSTER_AUTHORITIES.key()
                + " is set without "
                + Options.TLS_CERTIFICATE.key()
                + "; expected both");
      }
      if (authorities.isEmpty() && !members.isEmpty()) {
        members.forEach(
            member -> requireLocal(Options.CLUSTER_MEMBERS, member.host(), " on another machine"));
        host.ifPresent(
            own -> requireLocal(Options.CLUSTER_HOST, own, ", which other machines may reach"));
      }
    }

    private static void requireLocal(Option<?> option, String host, String problem) {
      if (!isLoopback(host)) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "%s has '%s'%s; expected %s and %s besides"
                .formatted(
                    option.key(),
                    host,
                    problem,
                    Options.CLUSTER_AUTHORITIES.key(),
                    Options.TLS_CERTIFICATE.key()));
      }
    }
  }

  /**
   * Other clusters.
   *
   * @param clustersFile names them, with their addresses and credentials
   */
  public record Federation(Optional<Path> clustersFile) {
    /** There are none. */
    public static final Federation NONE = new Federation(Optional.empty());
  }

  /**
   * Attached directories.
   *
   * @param locations below which they may be
   * @param pollInterval how often each is listed
   * @param cacheDirectory empty for one in the data directory
   * @param cacheBytes the size of the cache
   * @param s3 how buckets are reached
   * @param timeout how long their store may be silent
   */
  public record Lake(
      List<LakeLocation> locations,
      Duration pollInterval,
      Optional<Path> cacheDirectory,
      long cacheBytes,
      S3Options s3,
      Duration timeout) {
    /** None may be attached. */
    public static final Lake NONE = of(Settings.of());

    private static Lake of(Settings settings) {
      return new Lake(
          settings.value(Options.LAKE_LOCATIONS),
          settings.value(Options.LAKE_POLL_INTERVAL),
          settings.value(Options.LAKE_CACHE_DIRECTORY),
          settings.value(Options.LAKE_CACHE_SIZE),
          S3Options.ofLake(settings),
          settings.value(Options.LAKE_S3_TIMEOUT));
    }
  }

  /**
   * Log lines.
   *
   * @param format how they look
   * @param level the least severe ones written
   * @param slowSearch the duration from which searches are logged, if any are
   */
  public record Log(LogFormat format, LogLevel level, Optional<Duration> slowSearch) {
    /** Without slow searches. */
    public Log(LogFormat format, LogLevel level) {
      this(format, level, Optional.empty());
    }
  }

  /**
   * The end of a node.
   *
   * @param drain how long requests are still taken while the node reports that it is not ready
   * @param deadline how long running requests may take to finish
   */
  public record Shutdown(Duration drain, Duration deadline) {}

  /**
   * The configuration that the settings describe.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}, naming where the wrong value
   *     comes from
   */
  public static NodeConfiguration of(Settings settings) {
    return new NodeConfiguration(
            settings.value(Options.DATA_DIRECTORY),
            new Keys(
                settings.value(Options.ENCRYPTION_KEY),
                settings.value(Options.ENCRYPTION_FORMER_KEY)),
            new Access(
                settings.value(Options.ACCESS_ADMIN_KEY_FILE),
                settings.value(Options.AUDIT_DIRECTORY),
                settings.value(Options.AUDIT_MAX_SIZE),
                settings.value(Options.ACCESS_LEADERLESS_TIMEOUT)),
            new Tls(
                settings.value(Options.TLS_CERTIFICATE),
                settings.value(Options.TLS_KEY),
                settings.value(Options.TLS_CLIENT_AUTHORITIES)),
            Backups.of(settings),
            new Engine(
                settings.value(Options.MERGE_PACE),
                settings.value(Options.SNAPSHOT_MEMORY),
                settings.value(Options.FILTER_MEMORY),
                settings.value(Options.SEARCH_CACHE),
                settings.value(Options.SEARCH_WARM_UP),
                settings.value(Options.EMBEDDING_MODELS),
                settings.value(Options.RERANKING_MODELS),
                Scrubbing.of(settings),
                settings.value(Options.DROP_RETENTION),
                Sharing.of(settings)),
            new Rest(
                settings.value(Options.REST_HOST),
                settings.value(Options.REST_PORT),
                settings.value(Options.REST_MAX_BODY),
                settings.value(Options.REST_SCAN_LIMIT),
                settings.value(Options.REST_IDLE_TIMEOUT)),
            new Flight(settings.value(Options.FLIGHT_HOST), settings.value(Options.FLIGHT_PORT)),
            new Cluster(
                settings.value(Options.CLUSTER_NAME),
                settings.value(Options.CLUSTER_NODE),
                settings.value(Options.CLUSTER_MEMBERS),
                Replication.of(settings),
                settings.value(Options.CLUSTER_ZONE),
                settings.value(Options.CLUSTER_HOST),
                settings.value(Options.CLUSTER_AUTHORITIES)),
            new Federation(settings.value(Options.FEDERATION_CLUSTERS_FILE)),
            Lake.of(settings),
            CloudOptions.of(settings),
            new Log(
                settings.value(Options.LOG_FORMAT),
                settings.value(Options.LOG_LEVEL),
                settings.value(Options.LOG_SLOW_SEARCH)),
            new Shutdown(
                settings.value(Options.SHUTDOWN_DRAIN), settings.value(Options.SHUTDOWN_DEADLINE)))
        .requireProtected();
  }
}
