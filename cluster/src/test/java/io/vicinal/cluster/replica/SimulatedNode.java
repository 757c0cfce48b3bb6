package io.vicinal.cluster.replica;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.ShardOpener;
import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.peer.OfferedState.Part;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.SimulatedMember;
import io.vicinal.cluster.search.SearchCache;
import io.vicinal.cluster.search.remote.PeerLoads;
import io.vicinal.cluster.shared.SimulatedSharing;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.transaction.SegmentAdmission;
import io.vicinal.cluster.write.WriteBudget;
import io.vicinal.cluster.write.WriteThrottle;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node with one shard: its disk, its member of the log's group, and the shard as long as the node
 * runs. What a shard leaves to threads in the background waits for {@link #work}. For one thread.
 */
final class SimulatedNode {
  private static final ShardedOptions OPTIONS =
      TestShardedOptions.withReplayLimits(ShardedOptions.DEFAULT, 20_000, Duration.ofMinutes(10));
  private static final String DISK_FAILURE = "Input/output error";

  private final CatalogEntry collection;
  private final SimulatedSharing store;
  private final SimulatedMember log;
  private final Membership membership;
  private final Function<StorageDirectory, ShardContext> context;
  private final Queue<Runnable> background = new ArrayDeque<>();
  private FaultyDirectory disk = FaultyDirectory.create();
  private BackedDisk backed = new BackedDisk(disk, Optional.empty(), OPTIONS);
  private Optional<String> source = Optional.empty();
  private @Nullable StateOffers offers;
  private @Nullable LocalShard shard;
  private @Nullable LogMaintenance maintenance;
  private SimulatedSharing.@Nullable Replica sharing;

  /** A node that was never started. */
  SimulatedNode(
      CollectionSchema schema,
      SimulatedSharing store,
      SimulatedMember log,
      Membership membership,
      StorageOptions storage,
      DatabaseMemory memory) {
    this.collection = new CatalogEntry(1, new UUID(0, 1), new CollectionSpec("points", schema, 1));
    this.store = store;
    this.log = log;
    this.membership = membership;
    this.context =
        home ->
            new ShardContext(
                ShardMode.REPLICATED,
                EngineOptions.of(storage, 1, background::add, background::add, background::add),
                memory,
                new WriteBudget(Long.MAX_VALUE, storage.budget()),
                new WriteBudget(Long.MAX_VALUE, storage.budget()),
                new WriteThrottle(() -> Long.MAX_VALUE, 0, () -> 0),
                Runnable::run,
                Runnable::run,
                membership,
                new ClusterNodes(membership),
                new InitializedShards(home),
                new PeerLoads(),
                new SearchCache(0, storage.budget()),
                new SegmentAdmission(() -> 0, storage.budget()),
                home,
                new DiskGuard(home, membership.node(), () -> 0, () -> 0));
  }

  /** Whether an error comes from a fault of a disk that was asked for. */
  static boolean isDiskFailure(@Nullable Throwable error) {
    for (Throwable each = error; each != null; each = each.getCause()) {
      if (each instanceof PowerFailure || ("" + each.getMessage()).endsWith(DISK_FAILURE)) {
        return true;
      }
    }
    return false;
  }

  SimulatedMember log() {
    return log;
  }

  /** The shard, if the node runs and has one. */
  Optional<LocalShard> shard() {
    return Optional.ofNullable(shard);
  }

  /** The transfers of its shard, if it has one. */
  Optional<SimulatedSharing.Replica> sharing() {
    return Optional.ofNullable(sharing);
  }

  /** The node that has what the log of this one lacks, if it does. */
  Optional<String> source() {
    return source;
  }

  private StorageDirectory home() {
    return backed.directory();
  }

  /** Its disk, if the node runs and can answer a census. */
  Optional<BackedDisk> runningDisk() {
    return Optional.of(backed).filter(any -> isRunning());
  }

  private boolean isRunning() {
    return offers != null;
  }

  /** Whether the shard has everything that was acknowledged before it was opened. */
  boolean hasGoodShard() {
    return shard != null && shard.ready().isDone() && !hasFailed();
  }

  /** Whether nothing but a restart brings the shard further. */
  private boolean hasFailed() {
    return log.hasFailed();
  }

  // ---- life ------------------------------------------------------------------------------------

  /**
   * Starts the node, if it does not run or has to be started anew. It does not run afterwards if
   * its disk refuses.
   *
   * @throws VicinalException when its shard is taken for damaged
   */
  void start(long now) {
    if (hasFailed()) {
      stop();
    }
    if (!isRunning()) {
      backed = new BackedDisk(disk, Optional.empty(), OPTIONS);
      offers = StateOffers.open(home());
      open(now);
    }
  }

  private void open(long now) {
    source = Optional.empty();
    ShardOpener opening =
        new ShardOpener(
            home(), context.apply(home()), log, (home, leader) -> source = Optional.of(leader));
    opening.open(List.of(collection));
    for (UnopenedCollection broken : opening.unopened()) {
      stop();
      if (isDiskFailure(broken.cause())) {
        return;
      }
      throw broken.error();
    }
    Optional<RuntimeException> damage = opening.damage(group());
    if (damage.isPresent()) {
      stop();
      throw damage.get();
    }
    Map<Integer, LocalShard> shards = Objects.requireNonNull(opening.opened().get(collection));
    LocalShard opened = Objects.requireNonNull(shards.get(0));
    shard = opened;
    maintenance = opened.maintenance(OPTIONS, now);
    sharing = store.connect(opened, backed);
  }

  /** Stops the node in order. */
  void stop() {
    close();
    offers = null;
    source = Optional.empty();
  }

  private void close() {
    background.clear();
    // Otherwise the shard waits for what is on its way.
    log.close();
    LocalShard open = shard;
    Optional<SimulatedSharing.Replica> transfers = sharing();
    shard = null;
    sharing = null;
    try {
      if (open != null) {
        open.close();
      }
    } finally {
      transfers.ifPresent(SimulatedSharing.Replica::end);
    }
  }

  /** Does what was left for the background. */
  void work() {
    for (Runnable task = background.poll(); task != null; task = background.poll()) {
      task.run();
    }
  }

  /** Does what keeps the log short. */
  void keepShort(long now) {
    if (shard != null) {
      Objects.requireNonNull(maintenance).run(now);
    }
  }

  // ---- faults ----------------------------------------------------------------------------------

  /** Lets an operation on the disk fail once. */
  void fail(Operation operation) {
    disk.failNext(operation, DISK_FAILURE);
  }

  /** Lets the power fail after so many operations on the disk more. */
  void crashAfter(int operations) {
    disk.crashAfter(disk.operations() + operations);
  }

  /** Lets the power fail no more. */
  void stayUp() {
    disk.crashAfter(Integer.MAX_VALUE);
  }

  /**
   * Finds out whether the power has failed. The node does not run then.
   *
   * @param unsynced what became of what was not synced
   * @param chance decides the rest
   */
  void crashIfDue(Unsynced unsynced, long chance) {
    try {
      disk.list();
    } catch (PowerFailure e) {
      abandon();
      disk = disk.afterPowerFailure(unsynced, chance);
      log.loseUnsynced(chance);
    }
  }

  /** Lets go of what a node without power had in memory. */
  private void abandon() {
    try {
      stop();
    } catch (PowerFailure | IllegalStateException e) {
      // It cannot write any more, and memory was in use when the power failed.
      offers = null;
      source = Optional.empty();
    }
  }

  private UUID group() {
    return Placement.group(collection.uuid(), 0);
  }

  /** Takes the log away from a node that does not run, which must not take it for a new one. */
  void startWithoutLog(long now) {
    // Behind a state that has come from another node the log may begin anew.
    boolean isIncoming = disk.subdirectory(collection.directory()).subdirectories().size() > 1;
    if (!isRunning() && !isIncoming && HighWaterMark.open(files(), group()).settled().isPresent()) {
      FaultyDirectory copy = disk.afterPowerFailure(Unsynced.KEPT, 0);
      Runnable putBack = log.loseFiles();
      if (isUpAfter(() -> start(now))) {
        throw new AssertionError("nobody noticed that the log was gone");
      }
      putBack.run();
      disk = copy;
    }
  }

  /**
   * Takes the newest manifest away from a node that does not run. It either has all records all the
   * same, by its log, or refuses to go on, and gets the manifest back.
   */
  void startWithoutNewestManifest(long now) {
    List<Long> versions = isRunning() ? List.of() : ManifestStore.versions(files());
    if (versions.size() > 1) {
      FaultyDirectory copy = disk.afterPowerFailure(Unsynced.KEPT, 0);
      Runnable loss =
          () -> {
            files().delete(ManifestStore.name(versions.get(versions.size() - 1)));
            files().sync();
            start(now);
          };
      if (!isUpAfter(loss)) {
        disk = copy;
      }
    }
  }

  private boolean isUpAfter(Runnable start) {
    try {
      start.run();
    } catch (PowerFailure e) {
      abandon();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.DAMAGED_FILE && !isDiskFailure(e)) {
        throw e;
      }
    }
    return isRunning();
  }

  private FaultyDirectory files() {
    return disk.subdirectory(collection.directory()).subdirectory(ShardLocation.PREFIX + 0);
  }

  // ---- the state of a shard --------------------------------------------------------------------

  /**
   * Has a newer state come from another node in the place of that of a log that lacks entries.
   * Until it has come the node has no shard.
   */
  void bringState(String from, long now) {
    close();
    ShardLocation home =
        new ShardLocation(
            collection, 0, home().subdirectory(collection.directory()), context.apply(home()));
    try {
      home.incoming().fetchForLog(log, from, home.group());
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNAVAILABLE || isDiskFailure(e)) {
        return;
      }
      throw e;
    }
    open(now);
  }

  /** Answers another node. */
  CompletableFuture<ByteBuffer> answer(ByteBuffer request) {
    try {
      return CompletableFuture.completedFuture(answer(PeerRequest.decode(request)));
    } catch (VicinalException e) {
      return CompletableFuture.failedFuture(e);
    } catch (PowerFailure e) {
      return CompletableFuture.failedFuture(unavailable());
    }
  }

  private ByteBuffer answer(PeerRequest request) {
    if (offers == null || shard == null) {
      throw unavailable();
    }
    return switch (request.kind()) {
      case OFFER_STATE -> {
        if (!log.hasEverything()) {
          // It would wait until it has, and this is the only thread.
          throw unavailable();
        }
        yield offers.offer(shard, request.body()).encode();
      }
      case OFFER_APPLIED_STATE -> offers.offerApplied(shard, state -> false).encode();
      case READ -> shard.answer(request).join().encode();
      case READ_STATE -> offers.read(Part.decode(request.body()));
      case END_OFFER -> {
        offers.end(Part.decode(request.body()).offer());
        yield ByteBuffer.allocate(0);
      }
      case SUBMIT,
          FOLLOW_CATALOG,
          WRITE,
          WRITE_ALL,
          WRITE_CONDITIONALLY,
          COMMIT,
          STEP,
          INTRODUCE,
          VERSIONS,
          CATALOG,
          CUT,
          DATA_KEYS,
          READ_SHARD,
          SEARCH,
          PREPARE_SHARD,
          DISCARD_PREPARED,
          HEARTBEAT,
          LEASE_NAMES,
          REVOKE_NAMES,
          TRANSFER_LEADERSHIP,
          JOBS,
          MODELS,
          PREPARE_NEW_LOG,
          OFFER_WHOLE_STATE,
          REPLICA_WORKS,
          DIGEST,
          PURGE_STATE,
          CENSUS,
          SHARED_VERSION,
          DISK_USE,
          DISK_SHORTAGE,
          FREEZE,
          FENCE,
          PREPARE_SPLIT,
          CHECK_SPLIT,
          DIVIDE,
          HAS_LOG ->
          throw unavailable();
    };
  }

  private static VicinalException unavailable() {
    return new VicinalException(
        ErrorCode.UNAVAILABLE, "the node does not run, has no shard, or is behind");
  }

  /** For people who look for a fault. */
  @Override
  public String toString() {
    String state =
        shard == null
            ? isRunning() ? "without shard" : "off"
            : "state %d/%d"
                .formatted(shard.engine().durableSequence(), shard.engine().appliedSequence());
    return membership.node() + " " + state + " (" + log + ")";
  }
}
