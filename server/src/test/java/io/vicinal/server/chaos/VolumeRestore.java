package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Puts the directories of all nodes back to copies of different ages, as a restore of volume
 * snapshots does. The node with the newest copy starts last, so it has applied entries that its
 * leaders lack.
 *
 * <p>The writes between the copies may be given up, so no other client may run meanwhile. All nodes
 * must then have the same records, with every write from before the first copy and from after the
 * restore.
 */
final class VolumeRestore {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Set<RecordId> durable = new HashSet<>();
  private long nextId = BalancedWriters.RECORDS;

  /** Copies the directories in this order, restores them, and checks the result. */
  void run(List<ProcessMember> nodes, Optional<TrialStore> store) throws IOException {
    durable.addAll(write(nodes.get(0)));
    nodes.get(0).copyData();
    for (ProcessMember node : nodes.subList(1, nodes.size())) {
      write(node);
      call(
          node,
          collection -> {
            collection.flush();
            return collection;
          });
      node.copyData();
    }
    for (ProcessMember node : nodes) {
      node.kill();
    }
    for (ProcessMember node : nodes) {
      node.restoreData();
    }
    store.ifPresent(TrialStore::admitOlderDisks);
    for (ProcessMember node : nodes.subList(0, nodes.size() - 1)) {
      node.start();
    }
    durable.addAll(write(nodes.get(0)));
    nodes.get(nodes.size() - 1).start();
    requireAgreement(nodes);
  }

  /** Compares the first linearizable answer of each node. A node may refuse until it has a copy. */
  private void requireAgreement(List<ProcessMember> nodes) {
    List<RecordId> ids =
        LongStream.range(BalancedWriters.RECORDS, nextId).mapToObj(RecordId::of).toList();
    Map<ProcessMember, List<RecordId>> answers = new LinkedHashMap<>();
    for (ProcessMember node : nodes) {
      List<RecordId> found = ids(call(node, collection -> collection.get(ids, Projection.ALL)));
      assertThat(found).as("the records of %s after the restore", node).containsAll(durable);
      answers.put(node, found);
    }
    assertThat(Set.copyOf(answers.values()))
        .as("the answers after the restore, %s", answers)
        .hasSize(1);
    answers.values().forEach(durable::addAll);
  }

  private List<RecordId> write(ProcessMember node) {
    List<VectorRecord> batch = BalancedWriters.records(nextId);
    nextId += batch.size();
    call(node, collection -> collection.upsert(batch));
    return ids(batch);
  }

  private static List<RecordId> ids(List<VectorRecord> records) {
    return records.stream().map(VectorRecord::id).sorted().toList();
  }

  private static <T> T call(ProcessMember node, Function<VectorCollection, T> call) {
    await(node + " listens").atMost(PATIENCE).until(node::isListening);
    return await("an answer of " + node + " around the restore")
        .atMost(PATIENCE)
        .ignoreExceptionsMatching(
            e -> e instanceof VicinalException error && Clients.isOfFault(error))
        .until(
            () -> {
              try (VectorDatabase database = node.connectPatiently()) {
                return call.apply(database.collection(BalancedWriters.COLLECTION.name()));
              }
            },
            Objects::nonNull);
  }
}
