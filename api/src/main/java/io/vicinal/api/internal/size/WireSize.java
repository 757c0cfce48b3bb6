package io.vicinal.api.internal.size;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;

/** Estimates the bytes that values take in an Arrow batch, but for bitmaps. */
public enum WireSize {
  /** Counts the values alone. */
  VALUES(0),

  /** Counts the offset of each value of a variable length too. */
  WITH_OFFSETS(Integer.BYTES);

  /** The widest single value but for a decimal. */
  private static final int SCALAR_BYTES = 8;

  private final int offsetBytes;

  WireSize(int offsetBytes) {
    this.offsetBytes = offsetBytes;
  }

  /** The room that each row has for dense vectors. */
  public static long ofVectors(CollectionSchema schema) {
    return Float.BYTES * schema.vectorFields().stream().mapToLong(VectorField::dimension).sum();
  }

  /** The bytes of an id. */
  public long ofId(RecordId id) {
    return id instanceof RecordId.Text text ? ofValue(text.value()) : SCALAR_BYTES;
  }

  /** The bytes of the attributes and the sparse vectors of a record. */
  public long ofFields(VectorRecord record) {
    long bytes = 0;
    for (SparseVector vector : record.sparseVectors().values()) {
      bytes += (long) (Integer.BYTES + Float.BYTES) * vector.size();
    }
    for (Object value : record.attributes().values()) {
      bytes += ofValue(value);
    }
    return bytes;
  }

  /** The bytes of the value of an attribute. */
  public long ofValue(Object value) {
    if (value instanceof String text) {
      return offsetBytes + utf8(text);
    }
    if (value instanceof ByteBuffer bytes) {
      return (long) offsetBytes + bytes.remaining();
    }
    if (value instanceof Collection<?> elements) {
      long bytes = offsetBytes;
      for (Object element : elements) {
        bytes += element == null ? SCALAR_BYTES : ofValue(element);
      }
      return bytes;
    }
    if (value instanceof Map<?, ?> map) {
      return ofValue(map.keySet()) + ofValue(map.values());
    }
    if (value instanceof Variant variant) {
      return ofValue(variant.metadata()) + ofValue(variant.value());
    }
    return value instanceof BigDecimal ? 2 * SCALAR_BYTES : SCALAR_BYTES;
  }

  /** The length in UTF-8; each half of a surrogate pair counts for two of its four bytes. */
  private static long utf8(String text) {
    long bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
      }
    }
    return bytes;
  }
}
