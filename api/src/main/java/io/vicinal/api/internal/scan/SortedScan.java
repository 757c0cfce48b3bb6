package io.vicinal.api.internal.scan;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.size.HeapSize;
import java.util.OptionalLong;
import java.util.function.Function;

/** An ordered scan of a source that cannot seek, such as an older node: it reads all matches. */
public final class SortedScan implements RecordCursor {
  private final TopN<VectorRecord> first;

  private SortedScan(TopN<VectorRecord> first) {
    this.first = first;
  }

  /** Reads the source to its end, and keeps the records that are wanted. */
  public static RecordCursor of(OrderedScan scan, Function<ScanRequest, RecordCursor> source) {
    TopN<VectorRecord> first = new TopN<>(scan.limit());
    ScanRequest all =
        new ScanRequest(scan.request().filter(), scan.request().projection(), OptionalLong.empty());
    Counting.drain(
        source.apply(all),
        record -> {
          byte[] key = scan.order().keyOf(record);
          if (scan.includes(key) && first.admits(key)) {
            first.add(key, record, HeapSize.of(record));
          }
        });
    return new SortedScan(first);
  }

  @Override
  public boolean hasNext() {
    return !first.isEmpty();
  }

  @Override
  public VectorRecord next() {
    return first.take();
  }

  @Override
  public void close() {
    first.clear();
  }
}
