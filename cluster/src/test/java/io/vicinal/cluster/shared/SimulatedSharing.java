package io.vicinal.cluster.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import io.vicinal.core.transaction.Step;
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

  private final SortedMap<String, byte[]> objects = new TreeMap<>();
  private final TimeSource clock;
  private final Supplier<Optional<LocalShard>> leader;

  /** The jobs of which the simulation itself has deleted an object. */
  private final Set<UUID> incomplete = new HashSet<>();

  private long jobs;
  private int adoptions;

  /** An empty store. */
  public SimulatedSharing(TimeSource clock, Supplier<Optional<LocalShard>> leader) {
    this.clock = clock;
    this.leader = leader;
  }

  /** Connects a replica that has just opened. */
  public Replica connect(LocalShard shard) {
    return new Replica(shard);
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
    if (bytes.length > 0 && random.nextBoolean()) {
      bytes[random.nextInt(bytes.length)] ^= 1;
    } else {
      objects.remove(key);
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

  /** Whether the store has the objects of the live segments, and no others. */
  public boolean hasOnly(SharedLedger committed) {
    return objectsOfJobs()
        .equals(
            committed.segments().stream()
                .collect(Collectors.toMap(SharedSegment::job, each -> (long) each.files())));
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

    private Replica(LocalShard shard) {
      Optional<SharedStore> store =
          Optional.of(
              new SharedStore(
                  new MemoryStore(objects, this::request), () -> CLUSTER, Encryption.NONE));
      this.ledger =
          new LedgerLog(
              shard,
              step -> log(shard, step),
              step -> log(leader.get().orElseThrow(() -> unavailable("the leader")), step),
              () -> new UUID(0, ++jobs));
      this.sharing = new ShardSharing(ledger, () -> store, clock);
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
