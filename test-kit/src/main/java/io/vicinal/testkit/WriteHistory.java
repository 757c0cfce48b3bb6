package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What a writer did to a collection and what it was told, whatever happens to the database. Each
 * change is atomic: it has its effect whole or not at all. One that was acknowledged has it; one
 * that failed has none, unless its outcome is unknown. For one thread.
 */
public final class WriteHistory {
  private static final int MOST_RECORDS = 1000;

  /** The records that there may be. */
  private Set<Map<RecordId, VectorRecord>> possible = Set.of(Map.of());

  /** The records that a snapshot may have; none where there may be no such snapshot. */
  private final Map<String, Set<Optional<Map<RecordId, VectorRecord>>>> snapshots = new TreeMap<>();

  /** Makes a write. */
  public void write(VectorCollection collection, List<Mutation> mutations) {
    change(before -> after(before, mutations), () -> collection.write(mutations));
  }

  /** Commits a transaction that was not sent before. */
  public void commit(
      VectorCollection collection, TransactionId transaction, List<Mutation> mutations) {
    change(before -> after(before, mutations), () -> collection.commit(transaction, mutations));
  }

  /** Makes a snapshot. */
  public void createSnapshot(VectorCollection collection, String name) {
    Set<Optional<Map<RecordId, VectorRecord>>> after = new LinkedHashSet<>();
    possible.forEach(records -> after.add(Optional.of(records)));
    changeSnapshot(name, after, () -> collection.createSnapshot(name, Optional.empty()));
  }

  /** Deletes a snapshot. */
  public void deleteSnapshot(VectorCollection collection, String name) {
    changeSnapshot(name, Set.of(Optional.empty()), () -> collection.deleteSnapshot(name));
  }

  /** Takes the collection back to a snapshot, which exists and whose records are known. */
  public void restore(VectorDatabase database, String collection, String name) {
    Map<RecordId, VectorRecord> records = snapshot(name).iterator().next().orElseThrow();
    change(
        before -> records,
        () -> database.restoreCollection(collection + "@" + name, collection, Existing.REPLACED));
  }

  /** Whether it is certain that there is a snapshot, and what it has. */
  public boolean hasSnapshot(String name) {
    return snapshot(name).size() == 1 && snapshot(name).iterator().next().isPresent();
  }

  private Set<Optional<Map<RecordId, VectorRecord>>> snapshot(String name) {
    return snapshots.getOrDefault(name, Set.of(Optional.empty()));
  }

  private void change(UnaryOperator<Map<RecordId, VectorRecord>> effect, Runnable call) {
    Set<Map<RecordId, VectorRecord>> before = possible;
    Set<Map<RecordId, VectorRecord>> after = new LinkedHashSet<>();
    before.forEach(records -> after.add(effect.apply(records)));
    possible = union(before, after);
    run(call, () -> possible = after, () -> possible = before);
  }

  private void changeSnapshot(
      String name, Set<Optional<Map<RecordId, VectorRecord>>> after, Runnable call) {
    Set<Optional<Map<RecordId, VectorRecord>>> before = snapshot(name);
    snapshots.put(name, union(before, after));
    run(call, () -> snapshots.put(name, after), () -> snapshots.put(name, before));
  }

  /** Runs a call, and then what its outcome means; nothing where that is unknown. */
  private static void run(Runnable call, Runnable done, Runnable refused) {
    try {
      call.run();
    } catch (VicinalException e) {
      if (e.code().category() != ErrorCategory.UNKNOWN_OUTCOME) {
        refused.run();
      }
      throw e;
    }
    done.run();
  }

  private static <T> Set<T> union(Set<T> one, Set<T> other) {
    Set<T> both = new LinkedHashSet<>(one);
    both.addAll(other);
    return both;
  }

  /** The records that changes, made in their order, leave of others. */
  public static Map<RecordId, VectorRecord> after(
      Map<RecordId, VectorRecord> before, List<Mutation> mutations) {
    Map<RecordId, VectorRecord> after = new TreeMap<>(before);
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Upsert upsert) {
        after.put(upsert.id(), upsert.record());
      } else {
        after.remove(mutation.id());
      }
    }
    return after;
  }

  /**
   * Checks that a collection has what it may have. Scan, count and search must agree.
   *
   * @param collection of at most {@value #MOST_RECORDS} records
   * @param where for messages
   */
  public void check(VectorCollection collection, String where) {
    assertThat(possible).as(where).contains(read(collection, where));
  }

  /** Checks a collection and all of its snapshots. */
  public void check(VectorDatabase database, String name, String where) {
    VectorCollection collection = database.collection(name);
    check(collection, where);
    List<String> found = collection.snapshots().stream().map(Snapshot::name).toList();
    assertThat(snapshots.keySet()).as(where).containsAll(found);
    for (Map.Entry<String, Set<Optional<Map<RecordId, VectorRecord>>>> each :
        snapshots.entrySet()) {
      String snapshot = each.getKey();
      Optional<Map<RecordId, VectorRecord>> records =
          found.contains(snapshot)
              ? Optional.of(read(database.collection(name + "@" + snapshot), where))
              : Optional.empty();
      assertThat(each.getValue()).as("%s: snapshot %s", where, snapshot).contains(records);
    }
  }

  private static Map<RecordId, VectorRecord> read(VectorCollection collection, String where) {
    Map<RecordId, VectorRecord> found = new TreeMap<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record -> found.put(record.id(), record));
    }
    assertThat(collection.statistics().records()).as(where).isEqualTo(found.size());
    VectorField field = collection.schema().vectorFields().get(0);
    DenseVector origin = DenseVector.of(new float[field.dimension()]);
    SearchRequest all = SearchRequest.nearest(field.name(), origin, MOST_RECORDS);
    assertThat(collection.search(all).neighbors()).as(where).hasSize(found.size());
    return found;
  }
}
