package io.vicinal.api.internal.size;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorRecord;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates of the heap that records and their values take, in bytes. */
public final class HeapSize {
  /** A record, its id, and what refers to it. */
  private static final long RECORD = 96;

  /** An object with an array of its own: a string, a vector, a list. */
  private static final long CONTAINER = 56;

  /** An entry of a map, and a map without any. */
  private static final long ENTRY = 56;

  private static final long BOXED = 32;

  private HeapSize() {}

  /** Of a record. */
  public static long of(VectorRecord record) {
    return RECORD
        + (record.id() instanceof RecordId.Int64 ? 0 : ofValue(record.id().toString()))
        + ofFields(record.vectors())
        + ofFields(record.sparseVectors())
        + ofFields(record.attributes());
  }

  /** Of a vector, or of the value of an attribute. */
  public static long ofValue(@Nullable Object value) {
    if (value instanceof DenseVector vector) {
      return CONTAINER + (long) Float.BYTES * vector.dimension();
    }
    if (value instanceof SparseVector vector) {
      return CONTAINER + (long) (Integer.BYTES + Float.BYTES) * vector.size();
    }
    if (value instanceof String text) {
      return CONTAINER + (long) text.length() * (isLatin1(text) ? 1 : Character.BYTES);
    }
    if (value instanceof ByteBuffer bytes) {
      return 2 * CONTAINER + bytes.capacity();
    }
    if (value instanceof Map<?, ?> map) {
      return ENTRY * map.size() + ofValue(map.keySet()) + ofValue(map.values());
    }
    if (value instanceof Variant variant) {
      return ofValue(variant.metadata()) + ofValue(variant.value());
    }
    return value instanceof Collection<?> all ? CONTAINER + ofAll(all) : BOXED;
  }

  /** The names are those of the schema. */
  private static long ofFields(Map<String, ?> fields) {
    return fields.isEmpty() ? 0 : ENTRY * (1 + fields.size()) + ofAll(fields.values());
  }

  private static long ofAll(Collection<?> values) {
    long bytes = 0;
    for (Object value : values) {
      bytes += ofValue(value);
    }
    return bytes;
  }

  /** Java keeps such a string in one byte a character. */
  private static boolean isLatin1(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return false;
      }
    }
    return true;
  }
}
