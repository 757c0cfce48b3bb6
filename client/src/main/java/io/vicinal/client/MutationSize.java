package io.vicinal.client;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;

/** The bytes that a change takes in a batch, but for bitmaps and offsets. */
public final class MutationSize {
  /** The widest single value but for a decimal. */
  private static final int SCALAR_BYTES = 8;

  private MutationSize() {}

  /** The bytes of a change. */
  public static long of(Mutation mutation) {
    long bytes = 1 + id(mutation.id());
    if (mutation instanceof Mutation.Upsert upsert) {
      return bytes + fields(upsert.record());
    }
    if (mutation instanceof Mutation.Replace replace) {
      return bytes
          + replace.chunks().stream().mapToLong(each -> of(new Mutation.Upsert(each))).sum();
    }
    return mutation instanceof Mutation.Partial patch ? bytes + fields(patch.changes()) : bytes;
  }

  /** The bytes of the dense vectors of a record. */
  public static long ofVectors(CollectionSchema schema) {
    return (long) Float.BYTES
        * schema.vectorFields().stream().mapToInt(VectorField::dimension).sum();
  }

  private static long fields(VectorRecord record) {
    long bytes = 0;
    for (DenseVector vector : record.vectors().values()) {
      bytes += (long) Float.BYTES * vector.dimension();
    }
    for (SparseVector vector : record.sparseVectors().values()) {
      bytes += (long) (Integer.BYTES + Float.BYTES) * vector.size();
    }
    for (Object value : record.attributes().values()) {
      bytes += ofValue(value);
    }
    return bytes;
  }

  private static long id(RecordId id) {
    return id instanceof RecordId.Text text ? utf8(text.value()) : SCALAR_BYTES;
  }

  /** The bytes of the value of an attribute. */
  public static long ofValue(Object value) {
    if (value instanceof String text) {
      return utf8(text);
    }
    if (value instanceof ByteBuffer bytes) {
      return bytes.remaining();
    }
    if (value instanceof Collection<?> elements) {
      long bytes = 0;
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
