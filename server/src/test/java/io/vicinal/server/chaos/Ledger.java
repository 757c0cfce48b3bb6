package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The numbered transactions of one writer, as a function of their numbers: so whoever reads its
 * records can tell whether they are those after some whole transaction.
 *
 * <p>Transaction n sets some shared records to n and deletes the other shared ones. It also leaves
 * a receipt that the next transactions do not touch, by which one that was skipped is missed.
 *
 * @param writer its number, from 0
 */
record Ledger(int writer) {
  private static final int SHARED = 12;
  private static final int RECEIPTS = 28;
  private static final int DELETED_ONE_IN = 4;
  private static final String VALUE = "value";

  /** How many ids a writer has. */
  static final int RECORDS = SHARED + RECEIPTS;

  String name() {
    return "writer-" + writer;
  }

  List<RecordId> ids() {
    return LongStream.range(0, RECORDS).mapToObj(this::id).toList();
  }

  List<Mutation> transaction(long number) {
    List<Mutation> changes = new ArrayList<>();
    for (int slot = 0; slot < SHARED; slot++) {
      changes.add(
          (slot + number) % DELETED_ONE_IN == 0
              ? new Mutation.Delete(id(slot))
              : upsert(slot, number));
    }
    changes.add(upsert(SHARED + number % RECEIPTS, number));
    return changes;
  }

  /**
   * The last transaction that a read has seen, 0 if none.
   *
   * @param found records of any writers
   * @throws AssertionError unless it has seen all of that one and of those before
   */
  long requireWhole(List<VectorRecord> found, String read) {
    Set<RecordId> own = Set.copyOf(ids());
    Map<RecordId, Long> values = new TreeMap<>();
    for (VectorRecord record : found) {
      if (own.contains(record.id())) {
        long value = ((Number) Objects.requireNonNull(record.attributes().get(VALUE))).longValue();
        assertThat(values.put(record.id(), value))
            .as("a second %s in %s", record.id(), read)
            .isNull();
      }
    }
    long last = values.values().stream().mapToLong(Long::longValue).max().orElse(0);
    assertThat(values).as("transaction %d of %s in %s", last, name(), read).isEqualTo(after(last));
    return last;
  }

  private Map<RecordId, Long> after(long last) {
    Map<RecordId, Long> values = new TreeMap<>();
    for (long number = Math.max(1, last - RECEIPTS); number <= last; number++) {
      for (Mutation change : transaction(number)) {
        if (change instanceof Mutation.Delete) {
          values.remove(change.id());
        } else {
          values.put(change.id(), number);
        }
      }
    }
    return values;
  }

  private Mutation upsert(long slot, long number) {
    return new Mutation.Upsert(
        new VectorRecord(
            id(slot),
            Map.of("v", DenseVector.of((float) number, (float) slot)),
            Map.of(VALUE, number)));
  }

  private RecordId id(long slot) {
    return RecordId.of((long) writer * RECORDS + slot);
  }
}
