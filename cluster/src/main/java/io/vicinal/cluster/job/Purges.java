package io.vicinal.cluster.job;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.job.LocalPurges.State;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges collections: logs the request in every shard, and waits for every node. The replicas do
 * the work by themselves, so it goes on if the caller gives up or its node stops. Thread safe.
 */
public record Purges(LocalPurges local, Jobs jobs) {
  private static final Logger logger = LoggerFactory.getLogger(Purges.class);

  /** A node that has failed to answer for so long is absent. */
  private static final Duration ABSENT_AFTER = Duration.ofSeconds(10);

  private static final long ANSWER_SECONDS = 30;
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 1000;

  /**
   * What may still have deleted values after a purge.
   *
   * @param snapshots their names, sorted
   * @param absentNodes sorted; each purges when it is back
   * @param stagedBatches how many are neither committed nor discarded
   */
  public record Remains(List<String> snapshots, List<String> absentNodes, int stagedBatches) {}

  /**
   * Refuses a name that is not that of a collection with shards.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} or {@link
   *     ErrorCode#INVALID_ARGUMENT}
   */
  public void requireShards(String collection) {
    SnapshotAddress.requireCollection(collection);
    local.lifecycle().latest(collection);
  }

  /**
   * Removes what is deleted, replaced or dropped by now from the files of every node that answers.
   *
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE} if a replica cannot rewrite its
   *     files; as a write does if a shard does not take the request
   */
  public Remains purge(String collection, Progress progress) {
    requireShards(collection);
    return local
        .lifecycle()
        .find(collection)
        .followUntilCancelled(progress, layout -> purge(layout, progress));
  }

  /** A split ends this, and the new shards are purged instead. */
  private Remains purge(CollectionLayout layout, Progress progress) {
    layout.requireNoPendingSplit();
    UUID purged = request(layout);
    Remains remains = await(layout, purged, progress);
    // The former versions have kept objects, which the nodes delete when they are asked again.
    return local.shared().versions().replaceAfterPurge(layout)
        ? await(layout, purged, progress)
        : remains;
  }

  private Remains await(CollectionLayout layout, UUID purged, Progress progress) {
    Map<String, Long> silentSince = new TreeMap<>();
    for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
      progress.checkCancelled();
      // Throws once there are other shards than those that were asked.
      local.nameOf(purged);
      layout.requireNoPendingSplit();
      List<State> done = new ArrayList<>();
      if (poll(purged, done, silentSince)) {
        return remains(done, silentSince.keySet());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
    }
  }

  /** The schemas that a collection has had. */
  public SchemaHistory schemas(String collection) {
    return local.lifecycle().latest(collection).schemas();
  }

  /** The names that collections have now. */
  public Set<String> collectionNames() {
    return local.lifecycle().metadata().entries().stream()
        .map(entry -> entry.spec().name())
        .collect(Collectors.toSet());
  }

  /** Returns the UUID of the layout whose shards have logged it. */
  private UUID request(CollectionLayout layout) {
    Step.Purge step = new Step.Purge(layout.schemas().current().id());
    layout.shards().stream()
        .map(shard -> shard.writer().step(step))
        .toList()
        .forEach(FutureValue::of);
    return layout.uuid();
  }

  /**
   * Says whether every node is done or absent now. One that was done is asked again, since a move
   * or a repair may have brought it a replica that is not.
   */
  private boolean poll(UUID collection, List<State> done, Map<String, Long> silentSince) {
    Set<String> nodes = new TreeSet<>(jobs.nodes().get());
    nodes.add(jobs.local().node());
    silentSince.keySet().retainAll(nodes);
    boolean isOver = true;
    for (String node : nodes) {
      long now = System.nanoTime();
      Optional<State> state = ask(node, collection);
      if (state.isEmpty()) {
        long since = silentSince.computeIfAbsent(node, each -> now);
        isOver &= System.nanoTime() - since > ABSENT_AFTER.toNanos();
        continue;
      }
      silentSince.remove(node);
      if (state.get().isDone()) {
        done.add(state.get());
      } else {
        requireNoFailure(node, state.get());
        isOver = false;
      }
    }
    return isOver;
  }

  /** Empty if a member does not answer, or has not opened its replicas. */
  private Optional<State> ask(String node, UUID collection) {
    if (node.isEmpty()) {
      return Optional.of(local.state(collection));
    }
    PeerRequest request = new PeerRequest(Kind.PURGE_STATE, collection, ByteBuffer.allocate(0));
    CompletableFuture<ByteBuffer> answer =
        node.equals(jobs.local().node())
            ? CompletableFuture.completedFuture(collection).thenApply(local::answer)
            : jobs.peers().ask(node, request.encode());
    return answer
        .thenApply(bytes -> Optional.of(PeerJson.decode(bytes, State.class)))
        .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> {
          logger.info(
              "node {} does not tell of its purge: {}",
              node,
              FutureValue.cause(failure).toString());
          return Optional.empty();
        })
        .join();
  }

  private static void requireNoFailure(String node, State state) {
    if (!state.failures().isEmpty()) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "Cannot finish the purge%s: %s"
              .formatted(node.isEmpty() ? "" : " on node '" + node + "'", state.failures().get(0)));
    }
  }

  private static Remains remains(Collection<State> done, Set<String> absent) {
    return new Remains(
        done.stream().flatMap(state -> state.snapshots().stream()).distinct().sorted().toList(),
        List.copyOf(absent),
        (int) done.stream().flatMap(state -> state.stagedBatches().stream()).distinct().count());
  }
}
