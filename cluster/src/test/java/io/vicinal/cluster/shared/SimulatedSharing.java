package io.vicinal.cluster.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.FolderUse;
import io.vicinal.cluster.shared.census.LocalCensus;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.replica.NodeSharing;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.shared.store.StoreKeys;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The object store of a simulated shard, and the real uploads, downloads and sweeps of its
 * replicas. A transfer pauses at each request to the store or to the log, so any event can come
 * between any two requests. For one thread.
 */
public final class SimulatedSharing {
  private static final Set<UUID> CLUSTER = Set.of(new UUID(0, 1));

  /** In calls of {@link Replica#advance}, of which an upload takes about five. */
  private static final int LONGEST_STALL = 50;

  /** Keeps the ids of jobs apart from those of staged parts, which keep a folder of their name. */
  private static final long JOB_IDS = 0x10b;

  private final SortedMap<String, byte[]> objects = new TreeMap<>();
  private final Optional<SegmentStore> real;
  private final TimeSource clock;
  private final Supplier<Optional<LocalShard>> leader;
  private final Supplier<List<Node>> nodes;

  /** The jobs of which the simulation itself has deleted an object. */
  private final Set<UUID> incomplete = new HashSet<>();

  private long jobs;
  private int adoptions;

  /** What a census asks of a node. The disk is absent while the node does not run. */
  public record Node(Supplier<Optional<BackedDisk>> disk, Supplier<Optional<LocalShard>> shard) {
    private LocalCensus census() {
      return new LocalCensus(
          disk.get().orElseThrow(() -> unavailable("a node")),
          () -> shard.get().stream().toList(),
          group -> shard.get().isEmpty());
    }
  }

  /**
   * An empty store.
   *
   * @param real an empty store that gets every request too
   */
  public SimulatedSharing(
      Optional<SegmentStore> real,
      TimeSource clock,
      Supplier<Optional<LocalShard>> leader,
      Supplier<List<Node>> nodes) {
    this.real = real;
    this.nodes = nodes;
    this.clock = clock;
    this.leader = leader;
  }

  /** Connects a replica that has just opened. */
  public Replica connect(LocalShard shard, BackedDisk disk) {
    return new Replica(shard, disk);
  }

  /** How many segments the followers have adopted. */
  public int adoptions() {
    return adoptions;
  }

  /** Loses an object of a segment, or changes one of its bits. */
  public void harm(SplittableRandom random) {
    List<String> keys = segmentKeys();
    if (keys.isEmpty()) {
      return;
    }
    String key = keys.get(random.nextInt(keys.size()));
    byte[] bytes = objects.getOrDefault(key, new byte[0]);
    MemoryStore store = new MemoryStore(objects, real, () -> {});
    if (bytes.length > 0 && random.nextBoolean()) {
      bytes[random.nextInt(bytes.length)] ^= 1;
      store.put(key, ByteBuffer.wrap(bytes));
    } else {
      store.delete(key);
      incomplete.add(job(key));
    }
  }

  /** Checks that no node has deleted an object of a live segment. */
  public void requireObjects(SharedLedger committed) {
    Map<UUID, Long> stored = objectsOfJobs();
    for (SharedSegment segment : committed.segments()) {
      if (!incomplete.contains(segment.job())) {
        assertThat(stored.get(segment.job())).as("%s", segment).isEqualTo(segment.files());
      }
    }
  }

  /** Whether the store has the live segments, and no others but those that a disk refers to. */
  public boolean hasOnly(SharedLedger committed) {
    Map<UUID, Long> stored = new HashMap<>(objectsOfJobs());
    for (Node node : nodes.get()) {
      node.disk().get().orElseThrow().references().stream()
          .map(JobFolder::job)
          .filter(job -> !committed.isLive(job))
          .forEach(stored::remove);
    }
    return stored.equals(
        committed.segments().stream()
            .collect(Collectors.toMap(SharedSegment::job, each -> (long) each.files())));
  }

  /** Checks that no node has deleted an object that a replica could have evicted. */
  private void requireReferred(LocalShard shard) {
    Set<UUID> stored = objectsOfJobs().keySet();
    for (LocalCopies.Copy copy : shard.engine().maintenance().copies().list()) {
      UUID job = copy.reference().folder().job();
      assertThat(stored.contains(job) || incomplete.contains(job)).as("%s", copy).isTrue();
    }
  }

  private Map<UUID, Long> objectsOfJobs() {
    return segmentKeys().stream()
        .collect(Collectors.groupingBy(SimulatedSharing::job, Collectors.counting()));
  }

  private List<String> segmentKeys() {
    return objects.keySet().stream().filter(key -> key.startsWith(JobFolder.ALL)).toList();
  }

  private static UUID job(String key) {
    return JobFolder.ofKey(key).orElseThrow().job();
  }

  /** The transfers of one replica, from its opening to its close. */
  public final class Replica {
    private final SteppedTransfers transfers = new SteppedTransfers();
    private final LedgerLog ledger;
    private final ShardSharing sharing;
    private boolean reachesStore = true;
    private int stalledAdvances;

    private Replica(LocalShard shard, BackedDisk disk) {
      MemoryStore way = new MemoryStore(objects, real, this::request);
      SharedStore store =
          new SharedStore(
              way, () -> CLUSTER, () -> {}, Set::of, new StoreKeys(way, Encryption.NONE));
      this.ledger =
          new LedgerLog(
              shard,
              step -> log(shard, step),
              step -> log(leader.get().orElseThrow(() -> unavailable("the leader")), step),
              () -> catchUp(shard),
              () -> new UUID(JOB_IDS, ++jobs));
      this.sharing =
          new ShardSharing(
              ledger, Optional.of(new NodeSharing(store, disk.holds(), this::takeCensus)), clock);
    }

    private FolderUse takeCensus(Optional<Census.Purge> purge) {
      return Census.among(nodes.get().stream().map(PausingMember::new).toList(), purge);
    }

    /** Lets any event come between two answers of a census. */
    private final class PausingMember implements Census.Member {
      private final Node node;

      PausingMember(Node node) {
        this.node = node;
      }

      @Override
      public Census.Listing list(Optional<Census.Purge> purge) {
        transfers.pause();
        return node.census().list(purge);
      }

      @Override
      public Set<JobFolder> heldSince(FolderHolds.Mark mark) {
        transfers.pause();
        return node.census().heldSince(mark);
      }
    }

    private void catchUp(LocalShard shard) {
      transfers.pause();
      LocalShard leading = leader.get().orElseThrow(() -> unavailable("the leader"));
      CompletableFuture<Long> committed = leading.log().confirm();
      transfers.pause();
      if (!committed.isDone() || FutureValue.of(committed) > shard.appliedSequence()) {
        throw unavailable("the end of the log");
      }
    }

    private void request() {
      transfers.pause();
      if (!reachesStore) {
        throw unavailable("the store");
      }
    }

    private void log(LocalShard shard, Step step) {
      transfers.pause();
      CompletableFuture<?> answer = LedgerLog.ask(shard, step);
      do {
        transfers.pause();
      } while (!answer.isDone());
      FutureValue.of(answer);
    }

    /** Starts the transfer that is due, and lets it pass so many pauses. */
    public void advance(int pauses) {
      SegmentExchange exchange = ledger.exchange();
      Set<UUID> before = exchange.sealed();
      sharing.advance(transfers);
      if (stalledAdvances > 0) {
        stalledAdvances--;
        return;
      }
      transfers.resume(pauses);
      if (!ledger.shard().engine().hasEnded()) {
        Set<UUID> adopted = new HashSet<>(exchange.sealed());
        adopted.removeAll(before);
        adopted.retainAll(exchange.ledger().uuids());
        adoptions += adopted.size();
        requireReferred(ledger.shard());
      }
    }

    /** Stops its transfer for a while, in which another leader can publish and sweep. */
    public void stall(SplittableRandom random) {
      stalledAdvances = transfers.isRunning() ? random.nextInt(LONGEST_STALL) : 0;
    }

    /** Makes the requests to the store succeed or fail. */
    public void reachStore(boolean reaches) {
      reachesStore = reaches;
    }

    /** Whether it transfers nothing, and has the segments of its ledger. */
    public boolean isSettled() {
      return !transfers.isRunning() && SharingFixture.followsLedger(ledger.shard());
    }

    /** Ends its transfer, after the shard has closed. */
    public void end() {
      transfers.end();
    }
  }

  private static VicinalException unavailable(String what) {
    return new VicinalException(ErrorCode.UNAVAILABLE, what + " cannot be reached");
  }
}
