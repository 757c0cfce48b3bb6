package io.vicinal.server.flight;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.HeapSize;
import io.vicinal.api.internal.RequestMeter;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.SortKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The first records of a scan in an order; of those that are alike in it, any. Rows compete by
 * their keys alone, and only those that are still among the first after their batch become records.
 */
final class FirstRecords implements Reduction {
  /** A candidate, its array of keys and its entry in the set. */
  private static final long CANDIDATE_BYTES = 112;

  private final List<OrderedField> keys;
  private final Projection fields;
  private final RecordBatches layout;
  private final long limit;
  private final RequestMeter kept = RequestMeter.current().part();
  private final Comparator<Candidate> order;
  private final NavigableSet<Candidate> first;
  private long seen;

  /** The first records of a request that has a limit; they are charged to the current request. */
  FirstRecords(CollectionSchema schema, List<SortKey> wanted, ScanRequest request) {
    List<SortKey> orderBy = deciding(wanted);
    this.keys = orderBy.stream().map(key -> OrderedField.of(schema, key.field())).toList();
    this.layout = RecordBatches.of(schema, request.projection());
    this.limit = request.limit().orElseThrow();
    Set<String> needed = request.projection().allFields(schema);
    keys.forEach(key -> needed.add(key.name()));
    this.fields = Projection.of(needed.toArray(String[]::new));
    this.order = order(orderBy, keys);
    this.first = new TreeSet<>(order);
  }

  /** A field that comes again decides nothing, and would have each of its values read again. */
  private static List<SortKey> deciding(List<SortKey> orderBy) {
    Map<String, SortKey> byField = new LinkedHashMap<>();
    orderBy.forEach(key -> byField.putIfAbsent(key.field(), key));
    return List.copyOf(byField.values());
  }

  private static Comparator<Candidate> order(List<SortKey> orderBy, List<OrderedField> keys) {
    List<Comparator<@Nullable Object>> orders =
        IntStream.range(0, keys.size()).mapToObj(i -> order(orderBy.get(i), keys.get(i))).toList();
    return (a, b) -> {
      for (int key = 0; key < orders.size(); key++) {
        int order = orders.get(key).compare(a.values[key], b.values[key]);
        if (order != 0) {
          return order;
        }
      }
      return Long.compare(a.number, b.number);
    };
  }

  private static Comparator<@Nullable Object> order(SortKey key, OrderedField field) {
    Comparator<Object> values = key.descends() ? field.order().reversed() : field.order();
    return key.beginsWithNulls() ? Comparator.nullsFirst(values) : Comparator.nullsLast(values);
  }

  @Override
  public Projection fields() {
    return fields;
  }

  @Override
  public Schema columns() {
    return layout.schema();
  }

  @Override
  public void add(VectorSchemaRoot batch) {
    List<FieldVector> columns = keys.stream().map(key -> batch.getVector(key.name())).toList();
    List<Candidate> entered = new ArrayList<>();
    for (int row = 0; row < batch.getRowCount(); row++) {
      Candidate candidate = new Candidate(values(columns, row), seen + row);
      if (enter(candidate)) {
        entered.add(candidate);
      }
    }
    for (Candidate candidate : entered) {
      if (order.compare(candidate, first.last()) <= 0) {
        int row = (int) (candidate.number - seen);
        keep(candidate, RequestMeter.none().call(() -> layout.read(batch, row)));
      }
    }
    seen += batch.getRowCount();
  }

  private void keep(Candidate candidate, VectorRecord record) {
    candidate.record = record;
    candidate.bytes =
        CANDIDATE_BYTES
            + HeapSize.of(record)
            + Arrays.stream(candidate.values).mapToLong(HeapSize::ofValue).sum();
    kept.take(candidate.bytes);
  }

  private @Nullable Object[] values(List<FieldVector> columns, int row) {
    @Nullable Object[] values = new Object[keys.size()];
    for (int key = 0; key < values.length; key++) {
      values[key] = keys.get(key).read(columns.get(key), row);
    }
    return values;
  }

  /** Gives a candidate a place if there is one, or that of the last if it comes before that. */
  private boolean enter(Candidate candidate) {
    if (first.size() == limit) {
      if (order.compare(candidate, first.last()) > 0) {
        return false;
      }
      kept.giveBack(Objects.requireNonNull(first.pollLast()).bytes);
    }
    return first.add(candidate);
  }

  @Override
  public BatchSource result(BufferAllocator allocator) {
    Iterator<VectorRecord> inOrder =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return !first.isEmpty();
          }

          @Override
          public VectorRecord next() {
            Candidate next = first.first();
            first.remove(next);
            kept.giveBack(next.bytes);
            return Objects.requireNonNull(next.record);
          }
        };
    return new RecordSource(layout, inOrder, () -> {}, RecordSource.MAX_ROWS, allocator);
  }

  /** A row, by the values of its keys and its number in the scan. */
  private static final class Candidate {
    private final @Nullable Object[] values;
    private final long number;
    private @Nullable VectorRecord record;
    private long bytes;

    Candidate(@Nullable Object[] values, long number) {
      this.values = values;
      this.number = number;
    }
  }
}
