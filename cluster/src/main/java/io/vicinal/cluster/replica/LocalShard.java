package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.DigestStep;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.search.ReplicaSearches;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ServedShard;
import io.vicinal.cluster.snapshot.SnapshotParticipant;
import io.vicinal.cluster.transaction.SegmentAdmission;
import io.vicinal.cluster.write.GroupCommit;
import io.vicinal.cluster.write.WriteThrottle;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.PendingCommit;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard on this node: a storage engine, and the Raft log whose entries it applies. This class
 * reads the engine and closes both; its subclasses say how changes and read levels reach the
 * leader.
 *
 * <p>A write is in the engine when its caller is told so, hence every later read sees it. Thread
 * safe.
 */
public abstract sealed class LocalShard implements ServedShard
    permits StandaloneShard, ReplicatedShard {
  private static final Logger logger = LoggerFactory.getLogger(LocalShard.class);

  private final String name;
  private final UUID group;
  private final CollectionEngine engine;
  private final ShardStateMachine machine;
  private final ReplicatedLog log;
  private final HighWaterMark mark;
  private final InitializedShards initialized;
  private final ShardReadiness readiness;
  private final GroupCommit writes;
  private final ReplicaSearches searches;
  private final ShardLeader asLeader;
  private final ShardPurge purge;
  private final WriteThrottle throttle;
  private final Executor resumer;
  private volatile boolean isThrottled;
  private volatile ObservedEntries observed = new ObservedEntries();
  private volatile @Nullable CloseReason ending;
  private volatile boolean continues;
  private volatile BooleanSupplier isRetained = () -> false;

  /**
   * A shard; {@link #start} comes next.
   *
   * @param node the name by which searches report this replica, if it has one
   */
  LocalShard(
      OpenReplica replica,
      ShardReadiness readiness,
      SnapshotParticipant participant,
      Optional<String> node) {
    ShardContext context = replica.home().context();
    this.name = replica.home().name();
    this.group = replica.home().group();
    this.engine = replica.engine();
    this.machine = replica.machine();
    this.log = replica.log();
    engine.countLog(() -> replica.log().storage().bytes());
    this.mark = replica.mark();
    this.initialized = context.begun();
    this.readiness = readiness;
    this.throttle = context.throttle();
    this.resumer = context.openers();
    this.writes = new GroupCommit(name, log, context.budget(), engine.admission()::turn, resumer);
    this.searches = new ReplicaSearches(context.cache(), node, log);
    SegmentAdmission room = context.room().counting(engine);
    this.asLeader =
        new ShardLeader(
            name,
            engine,
            log,
            writes,
            machine.freeze(),
            participant,
            room,
            context.disk(),
            new WriterLimit(name, writes, replica.peers()::features));
    this.purge = new ShardPurge(this, engine);
  }

  /** Has it become ready as soon as its log is. */
  void start() {
    readiness.start();
  }

  @Override
  public abstract ShardWriter writer();

  @Override
  public abstract LocalSnapshots snapshots();

  /** Whether this node leads its log. */
  public abstract boolean isLeader();

  /** Completes when everything that was acknowledged before it was opened can be read. */
  public CompletableFuture<Void> ready() {
    return readiness.ready();
  }

  /** Whether {@link #ready} has completed normally. */
  public boolean isReady() {
    return ready().isDone() && !ready().isCompletedExceptionally();
  }

  /** Writes down how far the log went by now, if that can be written. */
  public void advanceHighWaterMark() {
    readiness.advanceHighWaterMark();
  }

  /** What it is called in messages. */
  public String name() {
    return name;
  }

  public CollectionEngine engine() {
    return engine;
  }

  public UUID group() {
    return group;
  }

  @Override
  public void awaitReady() {
    if ((!ready().isDone() && !continues) || ready().isCompletedExceptionally()) {
      // The log knows that it is closed, but not why.
      requireNotEnded();
      Futures.require(ready(), "the log of " + name);
    }
  }

  /** Whether it can be read although it is not ready; see {@link #continueParent}. */
  boolean isReadableEarly() {
    return continues && !ready().isDone();
  }

  void requireNotEnded() {
    CloseReason how = ending;
    if (how != null) {
      throw how.error(name);
    }
  }

  /** Refuses what comes after {@link #closeWrites}. */
  void requireOpen() {
    writes.requireOpen();
  }

  @Override
  public void awaitServed() {
    Futures.await(ready(), "the log of " + name);
  }

  /** Waits until reads have the effect of an entry. */
  public void awaitApplied(long entry) {
    awaitReady();
    awaitEntry(entry);
  }

  /** Waits until everything that any member has acknowledged is applied here. */
  public void catchUp() {
    try {
      latest().run();
    } catch (VicinalException e) {
      // A frozen shard says so after it has caught up, and may need the other member to thaw.
      if (!Freeze.isCauseOf(e)) {
        throw e;
      }
    }
  }

  /**
   * Returns when this replica has every acknowledged write and does not lead, so that another one
   * may forget its log; see {@link DamagedReplica}.
   */
  public void prepareNewLogOfPeer() {
    catchUp();
    log.resign();
    if (isLeader()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "no other node leads " + name + " yet");
    }
  }

  /** Throws unless this replica has caught up since it was opened, and applies its log. */
  public void requireWorking() {
    requireNoConflict();
    engine.damage().requireNone();
    Optional<String> problem = log.status().problem();
    if (problem.isPresent() || !isReady()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, name + " is not ready: " + problem.orElse("it has not caught up"));
    }
  }

  void requireNoConflict() {
    Optional<HistoryConflict> found = conflict();
    if (found.isPresent()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, name + " awaits a copy: " + found.get().message());
    }
  }

  ObservedEntries observed() {
    return observed;
  }

  /** Waits until reads have what this node has observed on other replicas. */
  void awaitObserved() {
    awaitEntry(observed.dueHere());
  }

  private void awaitEntry(long entry) {
    if (entry > engine.appliedSequence()) {
      Futures.require(log.applied(entry), "the log of " + name);
    }
  }

  /** An entry that its log must have on the disk; throws if the file that says so is damaged. */
  public OptionalLong highWaterMark() {
    advanceHighWaterMark();
    return mark.verified();
  }

  /** The conflict with its leader's history for which it must be replaced, if there is one. */
  public Optional<HistoryConflict> conflict() {
    return machine.conflict();
  }

  /** Why it must not answer: damage to its present records, or a {@link #conflict}. */
  public Optional<String> fault() {
    return conflict()
        .map(HistoryConflict::message)
        .or(() -> engine.damage().first().map(Throwable::getMessage));
  }

  /** Takes a step of a comparison with the other replicas. */
  public CompletableFuture<DigestStep.Progress> digest(DigestStep step) {
    if (step.action() == DigestStep.Action.BEGIN) {
      // Until it has caught up, its state may be from the middle of an entry.
      requireWorking();
    }
    return machine.digests().answer(step, log::applied);
  }

  /** Ends the comparisons that nobody continues, as of a time of {@link System#nanoTime}. */
  public void endAbandonedDigests(long now) {
    machine.digests().endAbandoned(now);
  }

  /** Its Raft log. */
  public ReplicatedLog log() {
    return log;
  }

  /** Has reads go by what this node has seen of it on other ways, too; before it is used. */
  public void share(ObservedEntries entries) {
    observed = entries;
  }

  /**
   * Lets it be read before its log has a leader. For a shard that a split has just made: it has all
   * that this node has acknowledged.
   */
  public void continueParent() {
    continues = true;
  }

  /** Says how to tell that its collection is dropped and retained; before it is used. */
  public void retainedWhile(BooleanSupplier isDropped) {
    isRetained = isDropped;
  }

  boolean isRetained() {
    return isRetained.getAsBoolean();
  }

  public Freeze frozen() {
    return machine.freeze();
  }

  @Override
  public SchemaVersion schema(SchemaRef ref) {
    asLeader.awaitSchema(ref.extendedTo());
    return engine.schemas().history().version(ref);
  }

  /** Takes the schemas that the catalog has now. */
  public void follow(SchemaHistory schemas) {
    engine.follow(schemas);
    // The defaults of searches change within a version.
    searches.forget();
  }

  @Override
  public CollectionReader reader() {
    awaitObserved();
    return engine.reader();
  }

  @Override
  public CollectionReader reader(ReadPoint point) {
    if (commits().newest() < point.commit()) {
      FutureValue.of(askCommits(point.commit()));
    }
    return engine.commits().reader(point.commit());
  }

  @Override
  public CollectionReader reader(Snapshot snapshot) {
    awaitObserved();
    return engine.snapshots().reader(snapshot);
  }

  @Override
  public Optional<ShardSearcher> openSearcher(ShardReader reader, SearchTrace trace) {
    return Optional.of(searches.open((CollectionReader) reader, trace));
  }

  @Override
  public BatchScan scanDisplaced(
      PendingCommit commit, SchemaVersion schema, BufferAllocator allocator) {
    awaitObserved();
    return engine.scanDisplaced(commit, schema, allocator);
  }

  @Override
  public CommitRange commits() {
    awaitObserved();
    return engine.commits().range();
  }

  @Override
  public CompletableFuture<CommitRange> askCommits(long atLeast) {
    awaitObserved();
    return Futures.inTime(engine.commits().reached(atLeast), "commit " + atLeast + " of " + name)
        .thenApply(nothing -> engine.commits().range());
  }

  @Override
  public LastWrite lastWrite() {
    awaitObserved();
    return engine.lastWrite();
  }

  @Override
  public long appliedSequence() {
    return engine.appliedSequence();
  }

  @Override
  public int compact() {
    return engine.maintenance().compact();
  }

  /** Does what only the leader of the log can, if this node is that. */
  public CompletableFuture<Applied> answer(PeerRequest request) {
    if (!isThrottled || !bringsRecords(request)) {
      return asLeader.answer(request);
    }
    return throttle.during(
        name,
        request.body().remaining(),
        () -> asLeader.treatment(request),
        () -> asLeader.answer(request),
        resumer);
  }

  private static boolean bringsRecords(PeerRequest request) {
    return switch (request.kind()) {
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT -> true;
      case STEP -> EntryHeader.of(request.body()).type() == EntryType.STAGE;
      default -> false;
    };
  }

  /** Makes the writers of this shard pass the node's {@link WriteThrottle}. */
  public void throttleWrites() {
    isThrottled = true;
  }

  /** Ends {@link #throttleWrites}. */
  public void unthrottleWrites() {
    isThrottled = false;
  }

  @Override
  public void flush() {
    engine.checkpoint();
    log.trim();
  }

  /** See {@link SnapshotParticipant#serveVersions}. */
  public void serveVersions(Function<VersionStep, CompletableFuture<ByteBuffer>> steps) {
    asLeader.snapshots().serveVersions(steps);
  }

  /** Removes deleted values from the files of this replica. */
  public ShardPurge purge() {
    return purge;
  }

  /** What keeps the log short, to be called from time to time. */
  public LogMaintenance maintenance(ShardedOptions options, long now) {
    return new LogMaintenance(name, engine, log, machine::appliedBytes, options, now);
  }

  /** Takes no more writes and finishes those under way. */
  public void closeWrites() {
    engine.stopWaiting(CloseReason.CLOSED);
    writes.close(CloseReason.CLOSED);
  }

  /** Closes the log, then what its entries act upon. */
  public void close() {
    close(CloseReason.CLOSED);
  }

  /** Closes a shard that is dropped or replaced, and deletes its log; not its other files. */
  public void drop(ReplicatedLogs logs, CloseReason how) {
    close(how);
    logs.delete(group);
    initialized.remove(group);
    if (how != CloseReason.DROPPED) {
      logger.info("{} was altered, restored, split or moved, and its old log was deleted", name);
    }
  }

  /** Closes it, with a reason for those who come too late. */
  public void close(CloseReason how) {
    ending = how;
    engine.stopWaiting(how);
    writer().end(how);
    writes.close(how);
    try {
      log.close();
      if (how == CloseReason.CLOSED) {
        advanceHighWaterMark();
      }
    } finally {
      searches.forget();
      machine.digests().close();
      readiness.close();
      engine.close(how);
    }
  }
}
