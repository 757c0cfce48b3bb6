package io.vicinal.server.flight.scan;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.SortKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the first records of a scan in a sort order. Rows compete by their keys alone, and only
 * those that are still among the first after their batch become records.
 */
final class FirstRecords implements Reduction.Blocking {
  /** A candidate, the header of its key and its entry in the set. */
  private static final long CANDIDATE_BYTES = 112;

  private final RecordOrder keys;
  private final Projection fields;
  private final RecordBatches layout;
  private final long limit;
  private final RequestMeter kept = RequestMeter.current().part();
  private final Comparator<Candidate> order =
      Comparator.comparing((Candidate each) -> each.key, Arrays::compareUnsigned)
          .thenComparingLong(each -> each.number);
  private final NavigableSet<Candidate> first = new TreeSet<>(order);
  private long seen;

  /** The first records of a request that has a limit; they are charged to the current request. */
  FirstRecords(CollectionSchema schema, List<SortKey> wanted, ScanRequest request) {
    this.keys = RecordOrder.of(schema, wanted.stream().map(SortKey::toField).toList());
    this.layout = RecordBatches.of(schema, request.projection());
    this.limit = request.limit().orElseThrow();
    this.fields = keys.covering(request.projection(), schema);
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
    List<Candidate> entered = new ArrayList<>();
    for (int row = 0; row < batch.getRowCount(); row++) {
      Candidate candidate = new Candidate(RecordBatches.sortKey(keys, batch, row), seen + row);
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
    candidate.bytes = CANDIDATE_BYTES + HeapSize.of(record) + candidate.key.length;
    kept.take(candidate.bytes);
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

  /** A row, by its sort key and its number in the scan. */
  private static final class Candidate {
    private final byte[] key;
    private final long number;
    private @Nullable VectorRecord record;
    private long bytes;

    Candidate(byte[] key, long number) {
      this.key = key;
      this.number = number;
    }
  }
}
