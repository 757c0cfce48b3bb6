package io.vicinal.protocol;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.VectorRecord;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records as REST returns them. They are encoded while the document is written, once.
 *
 * @param records as {@link RecordCodec} writes them
 * @param complete of a scan, whether no further record passes the filter; otherwise absent
 */
public record RecordList(Iterator<JsonNode> records, @Nullable Completeness complete) {
  /** What is known when the records have been written. */
  public interface Completeness {
    /** Whether there are no more. */
    @JsonValue
    boolean isComplete();
  }

  /** The records that were asked for by id. */
  public static RecordList of(List<VectorRecord> found, RecordCodec codec) {
    return new RecordList(new OneByOne<>(found.iterator(), codec::encode), null);
  }

  /** The first records of a scan, which stays open until the document is written. */
  public static RecordList ofScan(Iterator<VectorRecord> scan, long limit, RecordCodec codec) {
    Iterator<VectorRecord> first =
        new Iterator<>() {
          private long left = limit;

          @Override
          public boolean hasNext() {
            return left > 0 && scan.hasNext();
          }

          @Override
          public VectorRecord next() {
            left--;
            return scan.next();
          }
        };
    return new RecordList(new OneByOne<>(first, codec::encode), () -> !scan.hasNext());
  }
}
