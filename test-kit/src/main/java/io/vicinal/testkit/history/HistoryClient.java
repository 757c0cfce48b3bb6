package io.vicinal.testkit.history;

import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.history.RecordCall.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A client that makes calls on records of a collection of {@link HistoryRun#schema}, and remembers
 * what it was answered, and when. For one thread; others may check its calls when that has ended.
 */
public final class HistoryClient {
  private final VectorCollection collection;
  private final SplittableRandom random;
  private final Map<Long, List<RecordCall>> calls = new HashMap<>();

  /** Why writes had no effect, by their values. */
  private final Map<Long, String> refusals = new HashMap<>();

  private long nextValue;

  /** What came of a call. */
  public enum Answer {
    /** It found something, or nothing. */
    READ,
    /** It had its effect, or was refused because of what there was. */
    WRITTEN,
    /** It had an effect, or will have one, or none. */
    UNKNOWN,
    /** Nobody answered, and there was no effect. */
    NONE;

    /** Whether it says something about the record. */
    public boolean isDefinite() {
      return this == READ || this == WRITTEN;
    }
  }

  /**
   * A client that has done nothing.
   *
   * @param random chooses its calls
   * @param firstValue of those that it writes, which no other client may write
   */
  public HistoryClient(VectorCollection collection, SplittableRandom random, long firstValue) {
    this.collection = collection;
    this.random = random;
    this.nextValue = firstValue;
  }

  /**
   * Reads, writes, inserts or deletes a record: four of ten calls read, three write, two insert and
   * one deletes.
   *
   * @throws VicinalException when the answer is none that a good call has; the call counts as one
   *     of unknown outcome
   */
  public Answer call(long record) {
    RecordId id = RecordId.of(record);
    int die = random.nextInt(10);
    long value = nextValue++;
    if (die < 4) {
      return read(Set.of(record));
    } else if (die < 7) {
      return write(record, Kind.PUT, value, new Mutation.Upsert(record(id, value)));
    } else if (die < 9) {
      Mutation insert = new Mutation.Upsert(record(id, value), Condition.ABSENT);
      return write(record, Kind.INSERT, value, insert);
    } else {
      return write(record, Kind.DELETE, RecordCall.NONE, new Mutation.Delete(id));
    }
  }

  /** Reads records, all in one call. */
  public Answer read(Collection<Long> records) {
    List<RecordId> ids = records.stream().map(RecordId::of).toList();
    long began = System.nanoTime();
    try {
      List<VectorRecord> found = collection.get(ids, Projection.ALL);
      found(records, found, began, System.nanoTime());
      return Answer.READ;
    } catch (VicinalException e) {
      // Nobody answered, which is no answer to check.
      if (e.code().category() != ErrorCategory.UNAVAILABLE) {
        throw e;
      }
      return Answer.NONE;
    }
  }

  /**
   * Remembers what was found in another way than by a call of this client.
   *
   * @param records which were looked for
   * @param found those that there were
   * @param began when that was, at the earliest, as of {@link System#nanoTime}
   * @param ended when it was at the latest
   */
  public void found(
      Collection<Long> records, Collection<VectorRecord> found, long began, long ended) {
    Map<RecordId, Long> values = new HashMap<>();
    found.forEach(record -> values.put(record.id(), value(record)));
    for (long record : records) {
      long value = values.getOrDefault(RecordId.of(record), RecordCall.NONE);
      remember(record, new RecordCall(Kind.GET, value, began, ended));
    }
  }

  private Answer write(long record, Kind kind, long value, Mutation mutation) {
    long began = System.nanoTime();
    try {
      collection.write(List.of(mutation));
      remember(record, new RecordCall(kind, value, began, System.nanoTime()));
      return Answer.WRITTEN;
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.CONDITION_FAILED) {
        remember(record, new RecordCall(Kind.REFUSED_INSERT, value, began, System.nanoTime()));
        return Answer.WRITTEN;
      } else if (e.code().category() == ErrorCategory.UNAVAILABLE) {
        if (kind != Kind.DELETE) {
          refusals.put(value, "" + e.getMessage());
        }
        return Answer.NONE;
      }
      remember(record, new RecordCall(kind, value, began, RecordCall.NEVER));
      if (e.code().category() != ErrorCategory.UNKNOWN_OUTCOME) {
        throw e;
      }
      return Answer.UNKNOWN;
    }
  }

  private void remember(long record, RecordCall call) {
    calls.computeIfAbsent(record, each -> new ArrayList<>()).add(call);
  }

  private static long value(VectorRecord record) {
    return ((Number) Objects.requireNonNull(record.attributes().get(HistoryRun.VALUE))).longValue();
  }

  private static VectorRecord record(RecordId id, long value) {
    return new VectorRecord(
        id, Map.of("v", DenseVector.of((float) value, 1)), Map.of(HistoryRun.VALUE, value));
  }

  /** How many of its calls were answered. */
  long answered() {
    return calls.values().stream().flatMap(List::stream).filter(call -> !call.isUnknown()).count();
  }

  /**
   * Checks that each record behaved as if all calls on it had been made one after the other.
   *
   * @param clients all who made calls on these records
   * @throws AssertionError with the calls on a record that no order explains
   */
  public static void requireOrder(List<HistoryClient> clients) {
    Set<Long> records = new TreeSet<>();
    clients.forEach(client -> records.addAll(client.calls.keySet()));
    for (long record : records) {
      RecordHistory history =
          new RecordHistory(
              clients.stream()
                  .flatMap(client -> client.calls.getOrDefault(record, List.of()).stream())
                  .toList());
      if (!history.isLinearizable()) {
        throw new AssertionError(
            "no order of these calls on record "
                + record
                + " explains them:\n"
                + history
                + refusals(clients, history.found()));
      }
    }
  }

  /** What was refused and had its effect all the same. */
  private static String refusals(List<HistoryClient> clients, Set<Long> found) {
    StringBuilder lines = new StringBuilder();
    for (HistoryClient client : clients) {
      client.refusals.forEach((value, reason) -> {
        if (found.contains(value)) {
          lines.append("value " + value + " was refused: " + reason + "\n");
        }
      });
    }
    return lines.toString();
  }
}
