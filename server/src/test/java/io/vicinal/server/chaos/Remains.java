package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.server.chaos.SnapshotClient.Made;
import io.vicinal.testkit.history.HistoryClient;
import io.vicinal.testkit.history.HistoryClient.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * What is there when everything is over and nobody writes any more. It must be that
 *
 * <ol>
 *   <li>for each record one order explains all answers, with what each node has of it in the end:
 *       so every acknowledged write is there or was followed by another, and none that was refused;
 *   <li>all nodes have the same records, each once, and none that nobody wrote;
 *   <li>a search finds every record;
 *   <li>every acknowledged snapshot is there, the same on all nodes, and shows each record as it
 *       was at a moment while the snapshot was made;
 *   <li>all nodes have the same transactions, each whole, with every acknowledged one.
 * </ol>
 */
final class Remains {
  private static final int MOST_FOUND = 1000;

  private final List<Long> records;
  private final List<HistoryClient> histories;
  private final SnapshotClient snapshots;
  private final List<TransactionClient> transactions;

  /** What is left of some clients' work, which have ended. */
  Remains(Clients clients) {
    this.records = LongStream.range(0, clients.records()).boxed().toList();
    this.histories = new ArrayList<>(clients.histories());
    this.snapshots = clients.snapshots();
    this.transactions = clients.transactions();
  }

  /**
   * Checks all of it.
   *
   * @throws AssertionError saying what is not as it must be
   */
  void check(List<Member> members) {
    Map<RecordId, VectorRecord> first = new TreeMap<>();
    List<Snapshot> firstSnapshots = new ArrayList<>();
    Set<List<Long>> committed = new HashSet<>();
    for (Member member : members) {
      try (VectorDatabase database = member.connectPatiently()) {
        VectorCollection collection = database.collection(Clients.COLLECTION.name());
        // First by id, which waits until the node has everything; the rest does not wait.
        HistoryClient reader = new HistoryClient(collection, new SplittableRandom(0), 0);
        assertThat(reader.read(records)).as("reads of " + member).isEqualTo(Answer.READ);
        histories.add(reader);
        Map<RecordId, VectorRecord> found = records(collection, member);
        List<Snapshot> kept = collection.snapshots();
        if (member.equals(members.get(0))) {
          first.putAll(found);
          firstSnapshots.addAll(kept);
          checkKnown(kept);
        }
        assertThat(found).as("records of " + member).isEqualTo(first);
        assertThat(kept).as("snapshots of " + member).isEqualTo(firstSnapshots);
        checkSearch(collection, found, member);
        checkSnapshots(database, member);
        VectorCollection ledgers = database.collection(TransactionClient.COLLECTION.name());
        committed.add(
            transactions.stream().map(client -> client.requireSettled(ledgers, member)).toList());
      }
    }
    assertThat(committed).as("the last transactions, as the nodes have them").hasSize(1);
    assertThat(first.keySet())
        .as("records that somebody wrote")
        .isSubsetOf(records.stream().map(RecordId::of).toList());
    HistoryClient.requireOrder(histories);
  }

  /** Leaves all records in the files of stopped nodes; says how many the digests cover. */
  static long flushAndKill(List<Member> members) throws IOException {
    Map<String, Long> records = new TreeMap<>();
    for (Member member : members) {
      try (VectorDatabase database = member.connectPatiently()) {
        for (String name : database.collectionNames()) {
          VectorCollection collection = database.collection(name);
          collection.awaitLatest();
          if (ReplicaDigests.covers(name)) {
            records.put(name, collection.statistics().records());
          }
          collection.flush();
        }
      }
    }
    for (Member member : members) {
      member.kill();
    }
    return records.values().stream().mapToLong(Long::longValue).sum();
  }

  private void checkKnown(List<Snapshot> found) {
    Set<Snapshot> unknown = new HashSet<>(found);
    for (Made made : snapshots.kept()) {
      assertThat(found).as("snapshots that were acknowledged").contains(made.snapshot());
      unknown.remove(made.snapshot());
    }
    assertThat(unknown)
        .as("snapshots that were refused or deleted")
        .allMatch(snapshot -> snapshots.doubtful().contains(snapshot.name()));
  }

  /** A snapshot reads every record at once, at some time while it is made. */
  private void checkSnapshots(VectorDatabase database, Member member) {
    for (Made made : snapshots.kept()) {
      String name = Clients.COLLECTION.name() + "@" + made.snapshot().name();
      VectorCollection snapshot = database.collection(name);
      Map<RecordId, VectorRecord> found = records(snapshot, member);
      assertThat(found).as(name + " on " + member).hasSize((int) made.snapshot().records());
      HistoryClient reader = new HistoryClient(snapshot, new SplittableRandom(0), 0);
      reader.found(records, found.values(), made.began(), made.ended());
      histories.add(reader);
    }
  }

  private static void checkSearch(
      VectorCollection collection, Map<RecordId, VectorRecord> records, Member member) {
    int k = Math.min(MOST_FOUND, records.size());
    SearchRequest request = SearchRequest.nearest("v", DenseVector.of(0, 1), Math.max(1, k));
    Set<RecordId> found = new TreeSet<>();
    collection
        .search(request.in(SearchMode.EXACT))
        .neighbors()
        .forEach(neighbor -> found.add(neighbor.record().id()));
    assertThat(found).as("what a search of " + member + " finds").hasSize(k);
    assertThat(records.keySet()).as("what a search of " + member + " finds").containsAll(found);
  }

  static Map<RecordId, VectorRecord> records(VectorCollection collection, Member member) {
    Map<RecordId, VectorRecord> records = new TreeMap<>();
    String where = collection.name() + " on " + member;
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record ->
          assertThat(records.put(record.id(), record))
              .as("a second record " + record.id() + " of " + where)
              .isNull());
    }
    assertThat(collection.statistics().records())
        .as("the count of " + where)
        .isEqualTo(records.size());
    return records;
  }
}
