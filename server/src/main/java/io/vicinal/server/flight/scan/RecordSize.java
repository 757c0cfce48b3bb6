package io.vicinal.server.flight.scan;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the bytes that records take in a message. */
public final class RecordSize {
  /** A message is sent once it has so many bytes; its last record or query may go beyond. */
  public static final long MESSAGE_BYTES = 16L << 20;

  private static final long SCALAR_BYTES = 8;

  private RecordSize() {}

  /** {@link #MESSAGE_BYTES} for a scan of the present request: less where memory is short. */
  static long scanMessageBytes() {
    return Math.min(MESSAGE_BYTES, RequestMeter.current().batchBytes());
  }

  /** The bytes of a record, where a character counts as a byte and a number as eight. */
  public static long of(VectorRecord record) {
    long bytes = SCALAR_BYTES;
    for (DenseVector vector : record.vectors().values()) {
      bytes += (long) vector.dimension() * Float.BYTES;
    }
    for (SparseVector vector : record.sparseVectors().values()) {
      bytes += (long) vector.size() * (Integer.BYTES + Float.BYTES);
    }
    for (Object value : record.attributes().values()) {
      bytes += ofValue(value);
    }
    return bytes;
  }

  /** The same in a batch whose rows are so wide, as they are even where vectors are absent. */
  public static long of(VectorRecord record, long rowBytes) {
    return Math.max(rowBytes, of(record));
  }

  /** As {@link #of}, of the value of an attribute. */
  static long ofValue(@Nullable Object value) {
    if (value instanceof String text) {
      return SCALAR_BYTES + text.length();
    }
    if (value instanceof ByteBuffer binary) {
      return SCALAR_BYTES + binary.remaining();
    }
    if (value instanceof Map<?, ?> map) {
      return ofValue(map.keySet()) + ofValue(map.values());
    }
    if (value instanceof Variant variant) {
      return ofValue(variant.metadata()) + ofValue(variant.value());
    }
    if (value instanceof Collection<?> elements) {
      return SCALAR_BYTES + elements.stream().mapToLong(RecordSize::ofValue).sum();
    }
    return SCALAR_BYTES;
  }
}
