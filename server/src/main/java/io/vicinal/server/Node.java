package io.vicinal.server;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.DatabaseStatus;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.membership.OtherNodeException;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.raft.ratis.RatisVersion;
import io.vicinal.cluster.search.CacheUse;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyReference;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.memory.MemoryUse;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryLimits;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.server.access.AccessControl;
import io.vicinal.server.access.Gate;
import io.vicinal.server.access.Interceptor;
import io.vicinal.server.backfill.BackfillWatch;
import io.vicinal.server.backfill.Backfills;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.NodeVersion;
import io.vicinal.server.config.Replacement;
import io.vicinal.server.federation.Federations;
import io.vicinal.server.federation.RemoteClusters;
import io.vicinal.server.flight.FlightOptions;
import io.vicinal.server.flight.FlightService;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.collection.FlightAccess;
import io.vicinal.server.health.Readiness;
import io.vicinal.server.health.ReadinessWatch;
import io.vicinal.server.lake.Attachments;
import io.vicinal.server.logging.AccessLog;
import io.vicinal.server.logging.SlowSearchLog;
import io.vicinal.server.metrics.AccessMetrics;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.server.model.ModelChanges;
import io.vicinal.server.rest.BackupService;
import io.vicinal.server.rest.RestService;
import io.vicinal.server.rest.Served;
import io.vicinal.server.store.ObjectStores;
import io.vicinal.server.tls.TlsIdentity;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database in a directory, served over REST and Arrow Flight.
 *
 * <h2>Order</h2>
 *
 * <p>REST listens first, so that health can be asked for while the collections are opened; then the
 * database, then Flight, then the first part of the {@link WarmUp}. It stops the other way round:
 * {@code /readyz} answers 503, requests are taken until the drain time is over, running ones
 * finish, what is in memory is sealed, everything is closed. A node that is told to stop while it
 * starts finishes opening its collections, goes no further, and closes what is open. Thread safe.
 */
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private final NodeConfiguration configuration;
  private final MemoryBudget budget;
  private final Admission admission;
  private final Readiness readiness = new Readiness();
  private final RemoteClusters remotes;
  private final TextModels models = new TextModels(this::uuidOf);
  private final RerankModels rerankers = new RerankModels(models.turns());
  private final NodeMetrics metrics;
  private final WarmUp warmUp;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable ShardedDatabase database;
  private volatile @Nullable NodeMembership cluster;
  private volatile @Nullable NodeBackups backups;
  private volatile @Nullable SegmentStore sharedStore;
  private volatile @Nullable Attachments attachments;
  private volatile @Nullable Backfills backfills;
  private volatile @Nullable ModelChanges modelChanges;
  private volatile @Nullable BackfillWatch backfillWatch;
  private volatile @Nullable KeyWatch keyWatch;
  private volatile @Nullable AccessControl access;
  private volatile @Nullable BatchDatabase served;
  private volatile Optional<TlsIdentity> tls = Optional.empty();
  private volatile @Nullable RestService rest;
  private volatile @Nullable FlightService flight;
  private volatile @Nullable ReadinessWatch readinessWatch;
  private boolean ready;
  private boolean released;

  /** A node whose requests are charged to the budget that a function makes of its own. */
  Node(NodeConfiguration configuration, UnaryOperator<MemoryBudget> ofRequests) {
    long modelBytes =
        configuration.engine().models().map(TextModels::estimateMemory).orElse(0L)
            + configuration.engine().rerankers().map(RerankModels::estimateMemory).orElse(0L);
    this.budget = MemoryBudget.of(MemoryLimits.ofProcess(modelBytes));
    budget.blockCache().allowBorrowing();
    this.admission = new Admission(ofRequests.apply(budget));
    this.configuration = configuration;
    this.warmUp = new WarmUp(configuration.engine().warmUp());
    this.remotes = RemoteClusters.read(configuration.federation().clustersFile());
    this.metrics = NodeMetrics.create(NodeVersion.current(), this::openDatabase, this::logs);
    this.metrics.observeLogStorage(this::logStorage);
    this.metrics.observeCopies(this::openDatabase, this::newestBackups);
    this.metrics.observeCache(() -> status().map(DatabaseStatus::cacheUse).orElse(CacheUse.NONE));
    this.metrics.observeSlowSearches(new SlowSearchLog(configuration.log().slowSearch()));
    this.metrics.observeHealth(
        readiness, configuration.dataDirectory(), () -> tls.map(TlsIdentity::expiry));
    this.metrics.observeCluster(configuration.cluster().node(), this::status);
    this.metrics.observeUnindexedRows(() -> status().map(DatabaseStatus::unindexedRows).orElse(0L));
    this.metrics.observeSharing(() ->
        Optional.ofNullable(database)
            .map(open -> open.admin().shared().statistics())
            .orElse(SharedSegments.Statistics.NONE));
    this.metrics.observeRequiredDisk(
        () -> status().map(DatabaseStatus::requiredDiskBytes).orElse(0L));
    this.metrics.observeStaging(() -> status().map(DatabaseStatus::stagedUse).orElse(Map.of()));
    this.metrics.observeRecall(() -> status().map(DatabaseStatus::observedRecall).orElse(Map.of()));
    this.metrics.observeJobs(
        this::jobs, () -> Optional.ofNullable(backups).map(NodeBackups::stores).orElse(List.of()));
    this.metrics.observeMemory(this::memoryUse, configuration.engine().within(budget).storage());
  }

  /**
   * Starts a node; it is ready when this returns.
   *
   * <p>Collections that cannot be opened do not keep it from starting: it serves the others, is not
   * ready, and says why.
   *
   * @throws VicinalException {@link ErrorCode#ADDRESS_IN_USE}, {@link ErrorCode#DIRECTORY_IN_USE},
   *     or {@link ErrorCode#DAMAGED_FILE}; then nothing listens and nothing is locked
   */
  public static Node start(NodeConfiguration configuration) {
    Node node = of(configuration);
    node.open();
    return node;
  }

  /** A node that has not started, and can be told to stop while it does. */
  public static Node of(NodeConfiguration configuration) {
    return new Node(configuration, UnaryOperator.identity());
  }

  /**
   * Starts this node, once; see {@link #start}.
   *
   * @throws VicinalException as there, or {@link ErrorCode#UNAVAILABLE} when it was told to stop
   */
  public synchronized void open() {
    try {
      startParts();
      ready = true;
    } catch (RuntimeException | Error e) {
      release();
      throw e;
    }
  }

  /** The memory of this node: of its requests, and of its database. */
  public MemoryBudget budget() {
    return budget;
  }

  /** Whether a client's search or write runs, or has ended within some time. */
  public boolean hasRequests(Duration within) {
    return metrics.isSearched(within) || metrics.isWritten(within);
  }

  /** Whether it was told to stop. */
  public boolean isStopping() {
    return stopping.get();
  }

  /**
   * Whether it has yet to agree with the other nodes of its cluster, for which it waits however
   * long it takes, also when it is told to stop. It has acknowledged nothing.
   */
  public boolean isWaitingForOthers() {
    return database == null && !configuration.cluster().members().isEmpty();
  }

  /** The address of REST, as in {@code http://127.0.0.1:8740}. */
  public String restUri() {
    return started(rest).uri();
  }

  /** The address of Flight, as in {@code grpc://127.0.0.1:8741}. */
  public String flightUri() {
    return started(flight).uri();
  }

  /** Waits until the node has stopped. */
  public void awaitStopped() throws InterruptedException {
    stopped.await();
  }

  /** Stops in order, as described above; idempotent. Interrupting it skips what it waits for. */
  @Override
  public void close() {
    if (stopping.getAndSet(true)) {
      return;
    }
    LOG.info("the node is stopping");
    readiness.stopping();
    Optional.ofNullable(database).ifPresent(open -> open.admin().leaveService());
    try {
      attempt("ending the warm-up", warmUp::close);
      if (isReady()) {
        finishRequests();
      }
    } finally {
      release();
      LOG.info("the node has stopped");
      stopped.countDown();
    }
  }

  /** Waits for a start that is under way. */
  private synchronized boolean isReady() {
    return ready;
  }

  private void startParts() {
    // The database checks it too, but ports and the audit log are opened before that.
    RatisVersion.requireTested();
    requireNotStopping();
    Gate gate = openAccess();
    Optional<TlsIdentity> identity =
        configuration.tls().certificate().map(certificate -> TlsIdentity.open(configuration.tls()));
    tls = identity;
    rest =
        RestService.start(
            configuration.rest(),
            identity,
            served(gate, this::servedDatabase, metrics, admission),
            readiness,
            metrics,
            AccessLog.CLIENTS);
    LOG.info("REST listens on {}", restUri());
    configuration.engine().models().ifPresent(models::loadAll);
    configuration.engine().rerankers().ifPresent(rerankers::loadAll);
    metrics.observeEmbeddedTexts(models::writtenTexts);
    NodeMembership link = NodeMembership.open(configuration, this::requireNotStopping);
    cluster = link;
    Encryption encryption = openBackups(configuration.keys().resolve(System.getenv()));
    if (link.membership().members().size() > 1) {
      readiness.needsMajority();
    }
    ShardedDatabase opened = recoverDatabase(encryption, link.membership());
    configuration.engine().dropRetention().ifPresent(opened.admin()::retainDropped);
    opened.admin().leaveService();
    database = opened;
    replaceLostReplicas(opened.admin());
    opened.admin().balanceBy(configuration.cluster().replication().balance());
    configuration.keys().key().ifPresent(place -> watch(place, encryption));
    requireNotStopping();
    opened.admin().jobs().local().offerModels(models.names());
    opened.admin().addMaintenance(models::evictExpired);
    attach(opened);
    backfills = new Backfills(opened, opened.admin().features(), models, this::mayBeSearched);
    modelChanges = new ModelChanges(opened, models, started(backfills));
    ShardedBatches sharded =
        new ShardedBatches(
            opened, models, started(backups).stores(), started(backfills), started(modelChanges));
    BatchDatabase batches = withExternals(sharded);
    served = batches;
    readiness.requireOpened(() -> names(opened.status().unserved()));
    readiness.requireStrictly(opened.status()::areAllReplicasWorking);
    readiness.recovered(opened.status()::health);
    FlightOptions options =
        FlightOptions.loopback(0)
            .listeningOn(configuration.flight().host(), configuration.flight().port())
            .with(identity);
    flight = startFlight(gate, batches, options, metrics, AccessLog.CLIENTS, admission);
    LOG.info("Arrow Flight listens on {}:{}", options.host(), flightPort());
    readiness.warmingUp();
    warmUp.start(new WarmUpHost(withExternals(sharded.withoutCache())));
    requireNotStopping();
    readiness.serving();
    opened.admin().enterService();
    backfillWatch = BackfillWatch.start(opened, started(backfills));
    readinessWatch =
        ReadinessWatch.start(
            readiness,
            () -> opened.status().sharedCatalog().isPresent(),
            List.of(started(rest), started(flight)));
    NodeConfiguration.Scrubbing scrub = configuration.engine().scrub();
    scrub.period().ifPresent(period -> opened.scrub().start(period, scrub.bytesPerSecond()));
  }

  private SharedLocation openSharedStore(NodeConfiguration.Sharing place) {
    SegmentStore store = ObjectStores.open(place, configuration.clouds());
    sharedStore = store;
    return new SharedLocation(
        store, configuration.dataDirectory(), place.cacheBytes(), place.versions());
  }

  private Optional<UUID> uuidOf(String collection) {
    return started(database).admin().uuidOf(collection);
  }

  /** A node does not know of the searches that other nodes answer. */
  private boolean mayBeSearched() {
    return !configuration.cluster().members().isEmpty()
        || metrics.isSearched(Duration.ofSeconds(10));
  }

  private Backfills servedBackfills() {
    BatchDatabase unused = servedDatabase();
    return started(backfills);
  }

  private ModelChanges servedModelChanges() {
    BatchDatabase unused = servedDatabase();
    return started(modelChanges);
  }

  private void replaceLostReplicas(ClusterAdmin admin) {
    Replacement replacement = configuration.cluster().replication().replacement();
    if (!configuration.cluster().members().isEmpty()
        && replacement.isOnFor(admin.dataDirectories())) {
      admin.replaceLostReplicas(replacement.policy());
    }
  }

  private void attach(ShardedDatabase opened) {
    Attachments attached = Attachments.start(opened, configuration, budget, models);
    attachments = attached;
    metrics.observeLake(attached::status, attached::cacheStatistics);
  }

  private BatchDatabase withExternals(ShardedBatches sharded) {
    ShardedDatabase opened = started(database);
    return new ExternalDatabase(
        sharded,
        opened.externals(),
        new Federations(opened.externals(), remotes, models),
        started(attachments),
        models);
  }

  private Gate openAccess() {
    AccessMetrics counters =
        metrics.observeAccess(
            () -> database == null ? List.of() : started(database).apiKeys().list());
    AccessControl opened =
        AccessControl.open(
            configuration.access(),
            () -> apiKeys().list(),
            () -> status().flatMap(DatabaseStatus::sharedCatalog),
            counters,
            Clock.systemUTC());
    access = opened;
    return opened.gate();
  }

  private Served served(
      Gate callers, Supplier<BatchDatabase> batches, NodeMetrics counters, Admission memory) {
    return new Served(
        callers,
        caller -> new Interceptor(batches.get(), caller, counters, rerankers::find).database(),
        this::servedBackups,
        this::apiKeys,
        this::clusterStatus,
        this::admin,
        this::flightPort,
        memory,
        models,
        name -> batches.get().collection(name).schemas(),
        this::servedBackfills,
        this::servedModelChanges);
  }

  private FlightService startFlight(
      Gate callers,
      BatchDatabase batches,
      FlightOptions options,
      NodeMetrics counters,
      AccessLog log,
      Admission memory) {
    ObservedCalls observer = new ObservedCalls(counters, log);
    FlightAccess guarded =
        request -> new Interceptor(batches, callers.identify(request), counters, rerankers::find);
    return FlightService.start(
        guarded.onNode(models, () -> admin().shared().requireStore()),
        options,
        started(database).allocator(),
        observer,
        memory);
  }

  /** This node, as its warm-up sees it. */
  private final class WarmUpHost implements WarmUp.Host {
    private final BatchDatabase uncached;

    WarmUpHost(BatchDatabase uncached) {
      this.uncached = uncached;
    }

    @Override
    public Map<String, Long> records() {
      return started(database).status().localRecords();
    }

    @Override
    public boolean isSearched(Duration within) {
      return metrics.isSearched(within);
    }

    @Override
    public boolean isWritten(Duration within) {
      return metrics.isWritten(within);
    }

    @Override
    public WarmUp.Listeners listen(String key) {
      return listenPrivately(uncached, key);
    }
  }

  /** The same code as clients meet, with metrics of its own and without an access log. */
  private WarmUp.Listeners listenPrivately(BatchDatabase batches, String key) {
    NodeMetrics unseen = NodeMetrics.create(NodeVersion.current(), Optional::empty, List::of);
    Gate own = Gate.ofReader(key, unseen.observeAccess(List::of));
    FlightOptions loopback = FlightOptions.loopback(0);
    Admission memory = admission.forWarmUp();
    FlightService ownFlight = startFlight(own, batches, loopback, unseen, AccessLog.NONE, memory);
    try {
      NodeConfiguration.Rest options =
          new NodeConfiguration.Rest(loopback.host(), 0, loopback.maxMessageBytes(), 1);
      return new WarmUp.Listeners(
          RestService.start(
              options,
              Optional.empty(),
              served(own, () -> batches, unseen, memory),
              readiness,
              unseen,
              AccessLog.NONE),
          ownFlight);
    } catch (RuntimeException e) {
      ownFlight.close();
      throw e;
    }
  }

  /** Opens the backups; says under which key the collections are to be. */
  private Encryption openBackups(Encryption given) {
    // A member changes its key only once all others have the new one.
    Encryption encryption =
        configuration.cluster().members().isEmpty() ? given : given.changedLater();
    NodeBackups open =
        NodeBackups.open(
            configuration.backups(), configuration.clouds(), encryption, () -> started(database));
    backups = open;
    // A former key is thrown away when the collections do without it. So they stay under theirs
    // until the backups and the shared segments can follow; the watch changes them all.
    boolean isShared = configuration.engine().sharing().isPresent() && given.keys().size() > 1;
    return open.mayNeedFormerKey() || isShared ? encryption.changedLater() : encryption;
  }

  private void watch(KeyReference place, Encryption encryption) {
    keyWatch =
        new KeyWatch(
                place,
                encryption,
                configuration.dataDirectory(),
                started(database).encryptionKey(),
                key -> {
                  started(backups).changeKey(key);
                  started(database).admin().shared().changeKey(key);
                })
            .begin();
  }

  private ShardedDatabase recoverDatabase(Encryption encryption, Membership membership) {
    try {
      return ShardedDatabase.open(
          configuration.dataDirectory(),
          configuration.engine().within(budget).withEncryption(encryption),
          membership,
          DatabaseMemory.newAllocator(),
          configuration.engine().sharing().map(this::openSharedStore));
    } catch (OtherNodeException e) {
      throw e;
    } catch (VicinalException e) {
      // In a cluster it may as well be about the members.
      if (e.code() == ErrorCode.INVALID_CONFIGURATION && configuration.keys().key().isPresent()) {
        throw new VicinalException(e.code(), "encryption.key: " + e.getMessage(), e);
      }
      if (e.code() == ErrorCode.INVALID_ARGUMENT) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION, "data.directory (--data): " + e.getMessage(), e);
      }
      throw e;
    }
  }

  private void requireNotStopping() {
    if (stopping.get()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the node was told to stop while it was starting");
    }
  }

  private void finishRequests() {
    NodeConfiguration.Shutdown shutdown = configuration.shutdown();
    try {
      awaitDrain(shutdown.drain());
      long end = System.nanoTime() + shutdown.deadline().toNanos();
      RestService openRest = started(rest);
      openRest.refuseRequests();
      boolean allFlight = started(flight).drain(shutdown.deadline());
      boolean allRest = openRest.awaitRequests(Duration.ofNanos(end - System.nanoTime()));
      if (!allFlight || !allRest) {
        LOG.warn("requests still run after {}; they are ended", shutdown.deadline());
      }
    } catch (InterruptedException e) {
      LOG.warn("interrupted while requests were running; they are ended");
      Thread.currentThread().interrupt();
    }
  }

  private void awaitDrain(Duration drain) throws InterruptedException {
    if (!drain.isZero()) {
      LOG.info("requests are taken for another {}", drain);
      // Nothing ends this wait but the time itself.
      new CountDownLatch(1).await(drain.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Closes what is open; a failure does not keep the rest open. What is in memory is sealed before,
   * which shortens the next start: what is not sealed is in the log.
   */
  private synchronized void release() {
    if (released) {
      return;
    }
    released = true;
    Optional.ofNullable(readinessWatch).ifPresent(ReadinessWatch::close);
    attempt("ending the warm-up", warmUp::close);
    Optional.ofNullable(backfillWatch).ifPresent(BackfillWatch::close);
    jobs().ifPresent(open -> attempt("stopping the jobs", open::close));
    RestService openRest = rest;
    if (openRest != null) {
      attempt("closing REST", openRest::close);
    }
    FlightService openFlight = flight;
    if (openFlight != null) {
      attempt("closing Arrow Flight", openFlight::close);
    }
    Optional.ofNullable(access).ifPresent(AccessControl::close);
    remotes.close();
    Optional.ofNullable(attachments)
        .ifPresent(open -> attempt("closing the attached directories", open::close));
    attempt("closing the embedding models", models::close);
    attempt("closing the reranking models", rerankers::close);
    KeyWatch watching = keyWatch;
    if (watching != null) {
      watching.close();
    }
    NodeBackups openBackups = backups;
    if (openBackups != null) {
      attempt("closing the backups", openBackups::close);
    }
    tls.ifPresent(TlsIdentity::close);
    ShardedDatabase open = database;
    if (open != null) {
      attempt("sealing the collections", () -> flush(open));
      attempt("closing the database", open::close);
    }
    Optional.ofNullable(sharedStore)
        .ifPresent(store -> attempt("closing the store of shared segments", store::close));
    NodeMembership link = cluster;
    if (link != null) {
      attempt("closing the credentials of the cluster", link::close);
    }
  }

  private static void flush(ShardedDatabase database) {
    List<String> names = new ArrayList<>(database.collectionNames());
    names.removeAll(names(database.status().unopened()));
    for (String name : names) {
      attempt("sealing collection " + name, () -> database.collection(name).flush());
    }
  }

  private static List<String> names(List<UnopenedCollection> collections) {
    return collections.stream().map(UnopenedCollection::name).toList();
  }

  private static void attempt(String what, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("{} failed; the rest is closed all the same", what, e);
    }
  }

  private ApiKeys apiKeys() {
    readiness.requireRecovered();
    ApiKeys keys = started(database).apiKeys();
    return configuration.access().adminKeyFile().isPresent() ? keys.besideAnotherAdmin() : keys;
  }

  private BatchDatabase servedDatabase() {
    readiness.requireRecovered();
    return started(served);
  }

  private Map<String, Instant> newestBackups() {
    NodeBackups open = backups;
    return open == null ? Map.of() : open.newest();
  }

  private Optional<LocalJobs> jobs() {
    return Optional.ofNullable(database).map(open -> open.admin().jobs().local());
  }

  private BackupService servedBackups() {
    readiness.requireRecovered();
    return started(backups);
  }

  private ClusterResponse clusterStatus(ReadLevel level) {
    readiness.requireRecovered();
    return ClusterStatus.of(configuration.cluster(), started(database), level);
  }

  private ClusterAdmin admin() {
    readiness.requireRecovered();
    return started(database).admin();
  }

  private int flightPort() {
    FlightService open = flight;
    if (open == null) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the node does not serve Arrow Flight yet; try again");
    }
    return open.port();
  }

  private Optional<VectorDatabase> openDatabase() {
    return Optional.ofNullable(database);
  }

  private Optional<DatabaseStatus> status() {
    return Optional.ofNullable(database).map(ShardedDatabase::status);
  }

  private List<LogStatus> logs() {
    ShardedDatabase open = database;
    return open == null ? List.of() : open.status().logs();
  }

  private List<LogStorage> logStorage() {
    ShardedDatabase open = database;
    return open == null ? List.of() : open.status().logStorage();
  }

  private MemoryUse memoryUse() {
    ShardedDatabase open = database;
    return open == null ? MemoryUse.NONE : open.status().memoryUse();
  }

  private static <T> T started(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("the node has not started");
    }
    return part;
  }
}
