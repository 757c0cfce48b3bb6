package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.SimulatedGroup;
import io.vicinal.cluster.raft.SimulatedGroup.Entry;
import io.vicinal.cluster.raft.SimulatedMember;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.shared.SimulatedSharing;
import io.vicinal.cluster.snapshot.ShardedSnapshots;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes with a replica each of one shard: real shards and engines, on simulated disks, behind
 * a simulated log, by a simulated clock. One step after the other something happens to them, and
 * what must be true is checked on the way:
 *
 * <ol>
 *   <li>After an entry every replica has the records that a plain model has, and gives its answer.
 *   <li>What is durable without the log is an entry that was committed, and was applied here.
 *   <li>What was acknowledged is committed, and stays so.
 *   <li>No shard is taken for damaged that can go on, and none goes on that lacks something.
 *   <li>Nothing is logged as an error, but what a fault of a disk leads to.
 *   <li>When the faults are over, all replicas get to the end of the log, with the same snapshots.
 *   <li>In a shared collection, every live segment has its objects after each step. When the faults
 *       are over, the replicas have the live segments, and the store has no other objects.
 * </ol>
 *
 * <p>For one thread.
 */
final class ShardSimulation implements AutoCloseable {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final int ROUNDS_TO_HEAL = 1000;

  /** About the number of pauses in the upload or the download of one segment. */
  private static final int MOST_PAUSES = 24;

  /** Longer than the time between two sweeps. */
  private static final Duration HEALING_ROUND = Duration.ofMinutes(11);

  private final SettableClock clock = new SettableClock();
  private final DatabaseMemory memory = new DatabaseMemory("simulation", new RootAllocator());
  private final LoggedErrors errors;
  private final RandomChanges changes;
  private final RecordHistory history;
  private final SimulatedGroup group;
  private final boolean isShared;
  private final SimulatedSharing store;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private @Nullable SimulatedNode unreachable;
  private int adoptions;

  /** What happens, mostly to one of the nodes by chance. */
  enum Event {
    WRITE(5),
    TRANSACT(2),
    SEND(40),
    SYNC(10),
    APPLY(40),
    ELECT(8),
    START(6),
    BRING_STATE(6),
    WORK(4),
    KEEP_SHORT(2),
    FLUSH(1),
    ADVANCE_HIGH_WATER_MARK(1),
    KEEP_SNAPSHOT(1),
    FORGET_SNAPSHOT(1),
    FREEZE(1),
    THAW(4),
    CHECK(2),
    WAIT(1),
    PART(1),
    STOP(1),
    CRASH(1),
    FAIL(1),
    LOSE(1),
    SHARE(120),
    REPLICATE(60),
    SEAL(10),
    CUT_STORE(1),
    HARM_OBJECT(3),
    STALL_LEADER(4);

    /**
     * The events that only a shared collection has. A transfer needs a leader that lasts for
     * several entries, so these also speed up the log.
     */
    static final Set<Event> OF_SHARING =
        Set.of(SHARE, REPLICATE, SEAL, CUT_STORE, HARM_OBJECT, STALL_LEADER);

    /** How often it happens, compared with others. */
    final int weight;

    Event(int weight) {
      this.weight = weight;
    }
  }

  /** An event, and the seed of what is left to chance in it. */
  record Step(Event event, long seed) {}

  /** Nodes that were never started; chance decides about the limits of their shards and logs. */
  ShardSimulation(
      CollectionSchema schema,
      RandomChanges changes,
      LoggedErrors errors,
      SplittableRandom random,
      Optional<SegmentStore> real) {
    this.store = new SimulatedSharing(real, clock, this::leadingShard, this::censusMembers);
    this.isShared = SharingRules.isShared(schema);
    this.changes = changes;
    this.errors = errors;
    this.history = new RecordHistory(changes);
    int entryBytes = random.nextInt(4) == 0 ? 700 : 1 << 20;
    int lagEntries = random.nextInt(4) == 0 ? 1000 : random.nextInt(6);
    this.group =
        new SimulatedGroup(
            NODES,
            (node, request) -> nodes.get(NODES.indexOf(node)).answer(request),
            this::check,
            entryBytes,
            lagEntries);
    StorageOptions storage =
        StorageOptions.DEFAULT
            .withMergePace(Long.MAX_VALUE)
            .withGrowingLimits(random.nextInt(3, 50), 1 << 20)
            .withClock(clock);
    List<LogMember> members = NODES.stream().map(name -> new LogMember(name, "host", 1)).toList();
    for (SimulatedMember log : group.members()) {
      String name = NODES.get(nodes.size());
      Membership membership = new Membership("simulation", name, members, 0, "", Optional.empty());
      nodes.add(new SimulatedNode(schema, store, log, membership, storage, memory));
    }
  }

  /**
   * Does the steps, and then has the nodes come to the same.
   *
   * @param told gets what was done, and how the nodes were afterwards, for people
   * @throws AssertionError when something is not as it must be
   */
  void run(List<Step> steps, Consumer<Supplier<String>> told) {
    nodes.forEach(this::start);
    for (Step step : steps) {
      SplittableRandom random = new SplittableRandom(step.seed());
      SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
      clock.advance(Duration.ofMillis(1));
      attempt(() -> run(step.event(), node, random));
      told.accept(() -> step.event() + " " + nodes);
      settle(random);
    }
    adoptions = store.adoptions();
    heal();
    nodes.forEach(this::checkHealed);
    assertThat(isSharingHealed())
        .as("the store and the replicas follow %s", history.ledger())
        .isTrue();
  }

  /** How many segments of a leader the followers adopted while the faults went on. */
  int adoptions() {
    return adoptions;
  }

  private void run(Event event, SimulatedNode node, SplittableRandom random) {
    switch (event) {
      case WRITE -> write(changes.any(random));
      case TRANSACT ->
          ask(Kind.STEP, StepEntries.encode(changes.step(history.lastCommit(), random)).encode());
      case SEND -> send(node, random.nextInt(10));
      case SYNC -> node.log().sync();
      case APPLY -> {
        SimulatedMember log = random.nextBoolean() ? node.log() : leader().orElse(node.log());
        log.apply(random.nextInt(10));
      }
      case ELECT -> {
        if (leader().isEmpty() || random.nextInt(20) == 0) {
          group.elect(node.log());
        }
      }
      case START -> start(node);
      case BRING_STATE -> bringState(node, random);
      case WORK -> node.work();
      case KEEP_SHORT -> node.keepShort(now());
      case FLUSH -> node.shard().ifPresent(LocalShard::flush);
      case ADVANCE_HIGH_WATER_MARK -> node.shard().ifPresent(LocalShard::advanceHighWaterMark);
      case KEEP_SNAPSHOT -> keepSnapshot(name(random), random.nextInt(30));
      case FORGET_SNAPSHOT -> forgetSnapshot(name(random));
      case FREEZE -> ask(Kind.FREEZE, FreezeEntries.freeze(split(random)).encode());
      case THAW -> leadingShard().ifPresent(shard -> thaw(shard, split(random)));
      case CHECK -> check(node);
      case WAIT -> clock.advance(Duration.ofMinutes(random.nextInt(20)));
      case PART -> unreachable = random.nextInt(3) == 0 ? null : node;
      case STOP -> node.stop();
      case CRASH -> node.crashAfter(random.nextInt(3) == 0 ? 0 : random.nextInt(60));
      case FAIL -> node.fail(oneOf(Operation.values(), random));
      case LOSE -> {
        if (random.nextBoolean()) {
          node.startWithoutLog(now());
        } else {
          node.startWithoutNewestManifest(now());
        }
        check(node);
      }
      case SHARE -> share(random.nextInt(3) == 0 ? leadingNode().orElse(node) : node, random);
      case REPLICATE -> nodes.forEach(this::replicate);
      case SEAL -> {
        write(changes.any(random));
        leadingShard().ifPresent(LocalShard::flush);
      }
      case CUT_STORE -> node.sharing().ifPresent(each -> each.reachStore(random.nextInt(3) > 0));
      case HARM_OBJECT -> store.harm(random);
      case STALL_LEADER -> {
        leadingNode().flatMap(SimulatedNode::sharing).ifPresent(each -> each.stall(random));
        group.elect(node.log());
      }
    }
  }

  private void replicate(SimulatedNode node) {
    node.log().sync();
    send(node, Integer.MAX_VALUE);
    attempt(() -> node.log().apply(Integer.MAX_VALUE));
  }

  private void share(SimulatedNode node, SplittableRandom random) {
    // The pauses after a failure, and the patience of followers, end within a simulation.
    clock.advance(Duration.ofMillis(random.nextInt(6000)));
    node.sharing().ifPresent(each -> each.advance(random.nextInt(MOST_PAUSES)));
    check(node);
  }

  /** What a fault of a disk interrupts is over; whether its node still runs is found out later. */
  private static void attempt(Runnable action) {
    try {
      action.run();
    } catch (PowerFailure e) {
      // It is the same for those that still run.
    } catch (VicinalException e) {
      if (!SimulatedNode.isDiskFailure(e)) {
        throw e;
      }
    }
  }

  private void settle(SplittableRandom random) {
    group.requireSound();
    errors.requireNone();
    history.follow(group.committed());
    store.requireObjects(history.ledger());
    nodes.forEach(node -> node.crashIfDue(oneOf(Unsynced.values(), random), random.nextLong()));
  }

  private static <T> T oneOf(T[] values, SplittableRandom random) {
    return values[random.nextInt(values.length)];
  }

  private static String name(SplittableRandom random) {
    return "s" + random.nextInt(3);
  }

  private long now() {
    return Duration.ofMillis(clock.instant().toEpochMilli()).toNanos();
  }

  private Optional<SimulatedMember> leader() {
    return group.leader();
  }

  private void send(SimulatedNode node, int most) {
    if (node != unreachable) {
      leader().ifPresent(leader -> leader.send(node.log(), most));
    }
  }

  private void start(SimulatedNode node) {
    Optional<LocalShard> before = node.shard();
    node.start(now());
    if (!node.shard().equals(before)) {
      check(node);
    }
  }

  private void bringState(SimulatedNode node, SplittableRandom random) {
    if (node.source().isPresent()) {
      // The leader is asked first, and the others when it does not answer.
      String other = NODES.get(random.nextInt(NODES.size()));
      node.bringState(random.nextInt(4) == 0 ? other : node.source().get(), now());
      check(node);
    }
  }

  // ---- clients ---------------------------------------------------------------------------------

  private void write(RandomChanges.Write write) {
    ask(write.isConditional() ? Kind.WRITE_CONDITIONALLY : Kind.WRITE, write.message());
  }

  /**
   * Makes a snapshot as {@link ShardedSnapshots} does: what has its name goes first, since the time
   * of that may be over for some nodes and not for others.
   *
   * @param minutes how long it is kept; for ever if that is even
   */
  private void keepSnapshot(String name, int minutes) {
    Instant now = clock.instant();
    Optional<Instant> end =
        minutes % 2 == 0 ? Optional.empty() : Optional.of(now.plus(Duration.ofMinutes(minutes)));
    forgetSnapshot(name);
    submit(SnapshotEntries.keep(new Snapshot(name, now, end, 0, 0)));
  }

  /** Whenever it was made. */
  private void forgetSnapshot(String name) {
    submit(SnapshotEntries.forget(new Snapshot(name, Instant.EPOCH, Optional.empty(), 0, 0)));
  }

  private void submit(LogEntry entry) {
    ask(Kind.SUBMIT, entry.encode());
  }

  private void ask(Kind kind, ByteBuffer body) {
    leadingShard()
        .filter(shard -> kind == Kind.FREEZE || shard.frozen().split().isEmpty())
        .ifPresent(shard -> {
          CompletableFuture<?> unused =
              shard
                  .answer(new PeerRequest(kind, shard.group(), body))
                  .thenAccept(this::acknowledge);
        });
  }

  private List<SimulatedSharing.Node> censusMembers() {
    return nodes.stream()
        .map(node -> new SimulatedSharing.Node(node::runningDisk, node::shard))
        .toList();
  }

  private Optional<LocalShard> leadingShard() {
    return leadingNode().flatMap(SimulatedNode::shard);
  }

  private Optional<SimulatedNode> leadingNode() {
    return leader().map(member -> nodes.get(group.members().indexOf(member)));
  }

  /** Mostly the same one; the entries of the other stand for those that come too late. */
  private static UUID split(SplittableRandom random) {
    // With zero in its upper half it would stand for the fence of a drop.
    return new UUID(1, random.nextInt(4) / 3);
  }

  private static void thaw(LocalShard shard, UUID split) {
    CompletableFuture<?> unused = shard.log().submit(FreezeEntries.thaw(split).encode());
  }

  private void acknowledge(Applied applied) {
    group.require(
        applied.sequenceNumber() < group.committed().size(),
        "entry " + applied.sequenceNumber() + " was acknowledged, and is not committed");
  }

  // ---- what must be true -----------------------------------------------------------------------

  /** Snapshots answer otherwise when their entries are applied again after a restart. */
  private void check(Entry entry, ByteBuffer result) {
    history.follow(group.committed());
    EntryType type = LogEntry.decode(entry.bytes().orElseThrow(), "entry").type();
    if (type == EntryType.WRITE || type == EntryType.SLICE) {
      history.check(entry, result);
    }
  }

  private void check(SimulatedNode node) {
    if (node.shard().isPresent()) {
      CollectionEngine engine = node.shard().get().engine();
      history.follow(group.committed());
      assertThat(engine.reader().get(RandomChanges.IDS, Projection.ALL))
          .as("%s", node)
          .isEqualTo(history.records(engine.appliedSequence()));
      assertThat(engine.maintenance().exchange().ledger())
          .as("the ledger of %s", node)
          .isEqualTo(history.ledger(engine.appliedSequence()));
    }
  }

  private void heal() {
    unreachable = null;
    nodes.forEach(SimulatedNode::stayUp);
    for (int round = 0; round < ROUNDS_TO_HEAL && !isHealed(); round++) {
      for (SimulatedNode node : nodes) {
        // Operations of a disk may still fail, once each.
        attempt(() -> start(node));
        attempt(() -> bringStateFromAnybody(node));
        if (leader().isEmpty()) {
          group.elect(node.log());
        }
        replicate(node);
        attempt(() -> node.shard().ifPresent(LocalShard::advanceHighWaterMark));
        attempt(node::work);
      }
      if (goesOnSharing()) {
        clock.advance(HEALING_ROUND);
        nodes.forEach(node -> attempt(() -> healSharing(node)));
      }
      settle(new SplittableRandom(round));
    }
  }

  /**
   * As a node does, it asks the other members if the one that has told it to copy cannot answer.
   */
  private void bringStateFromAnybody(SimulatedNode node) {
    node.source().ifPresent(source -> node.bringState(source, now()));
    for (int other = 0; other < nodes.size() && node.source().isPresent(); other++) {
      if (!nodes.get(other).equals(node)) {
        node.bringState(NODES.get(other), now());
      }
    }
  }

  /** A frozen shard refuses the changes of its ledger. */
  private boolean goesOnSharing() {
    history.follow(group.committed());
    return isShared && history.frozenFor().isEmpty();
  }

  private void healSharing(SimulatedNode node) {
    node.shard().ifPresent(LocalShard::flush);
    node.keepShort(now());
    node.sharing().ifPresent(each -> each.reachStore(true));
    node.sharing().ifPresent(each -> each.advance(10 * MOST_PAUSES));
  }

  private boolean isHealed() {
    return nodes.stream().allMatch(this::isHealed) && isSharingHealed();
  }

  private boolean isSharingHealed() {
    return !goesOnSharing()
        || (store.hasOnly(history.ledger())
            && nodes.stream().allMatch(node -> node.sharing().orElseThrow().isSettled()));
  }

  private boolean isHealed(SimulatedNode node) {
    return node.hasGoodShard()
        && node.log().isAtEnd()
        && node.log().applied() == group.committed().size() - 1;
  }

  private void checkHealed(SimulatedNode node) {
    assertThat(isHealed(node)).as("%s goes on", node).isTrue();
    check(node);
    assertThat(node.shard().get().frozen().split()).isEqualTo(history.frozenFor());
    List<Snapshot> snapshots = snapshots(node);
    assertThat(snapshots).as("snapshots of %s", node).isEqualTo(snapshots(nodes.get(0)));
    CollectionEngine engine = node.shard().get().engine();
    for (Snapshot snapshot : snapshots) {
      assertThat(engine.snapshots().reader(snapshot).get(RandomChanges.IDS, Projection.ALL))
          .as("%s of %s", snapshot, node)
          .hasSize((int) snapshot.records())
          .isEqualTo(history.records(snapshot.sequenceNumber()));
    }
  }

  private static List<Snapshot> snapshots(SimulatedNode node) {
    return node.shard().orElseThrow().engine().snapshots().list().stream()
        .sorted(Comparator.comparing(Snapshot::name))
        .toList();
  }

  @Override
  public void close() {
    for (SimulatedNode node : nodes) {
      node.crashAfter(0);
      node.crashIfDue(Unsynced.DROPPED, 0);
    }
    memory.release();
  }
}
