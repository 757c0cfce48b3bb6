package io.vicinal.core.engine.scan;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Variant;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.text.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes a digest of a set of records that depends on neither their order nor their storage: the
 * sum of the first 64 bits of each record's SHA-256.
 *
 * <p>Nodes of different releases compare digests, so the encoding must never change. It has no type
 * tags, since the schema fixes the types. For one thread.
 */
public final class RecordDigest {
  private final MessageDigest hash;
  private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
  private long sum;
  private long records;
  private long bytes;

  /** The digest of no records. */
  public RecordDigest() {
    this.hash = Sha256.start();
  }

  /** Adds a record as a scan returns it. */
  public void add(VectorRecord record) {
    putValue(record.id() instanceof RecordId.Text text ? text.value() : record.id().toString());
    putValue(new TreeMap<>(record.vectors()));
    putValue(new TreeMap<>(record.sparseVectors()));
    putValue(new TreeMap<>(record.attributes()));
    sum += ByteBuffer.wrap(hash.digest()).getLong();
    records++;
  }

  /** How many records were added. */
  public long records() {
    return records;
  }

  /** How many bytes were hashed. */
  public long bytes() {
    return bytes;
  }

  /** The digest in hexadecimal digits. */
  public String value() {
    return HexFormat.of().toHexDigits(sum);
  }

  private void putValue(@Nullable Object value) {
    hash.update((byte) (value == null ? 0 : 1));
    if (value instanceof DenseVector vector) {
      putFloats(vector.toArray());
    } else if (value instanceof SparseVector vector) {
      putFloats(vector.values());
      Arrays.stream(vector.indices()).forEach(this::putLong);
    } else if (value instanceof List<?> list) {
      putLong(list.size());
      list.forEach(this::putValue);
    } else if (value instanceof Map<?, ?> map) {
      // A map keeps the order in which it was written, and a struct has that of the schema.
      putLong(map.size());
      map.keySet().forEach(this::putValue);
      map.values().forEach(this::putValue);
    } else if (value != null) {
      putScalar(value);
    }
  }

  private void putScalar(Object value) {
    if (value instanceof ByteBuffer binary) {
      putBytes(binary);
    } else if (value instanceof Variant variant) {
      putBytes(variant.metadata());
      putBytes(variant.value());
    } else if (value instanceof Float || value instanceof Double) {
      // Their text differs between releases of Java.
      putLong(Double.doubleToLongBits(((Number) value).doubleValue()));
    } else if (value instanceof String
        || value instanceof Number
        || value instanceof Boolean
        || value instanceof Temporal) {
      putBytes(ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8)));
    } else {
      throw new IllegalArgumentException("no digest is defined for " + value.getClass());
    }
  }

  private void putFloats(float[] values) {
    ByteBuffer encoded = ByteBuffer.allocate(values.length * Float.BYTES);
    encoded.asFloatBuffer().put(values);
    putBytes(encoded);
  }

  private void putBytes(ByteBuffer value) {
    putLong(value.remaining());
    hash.update(value.duplicate());
    bytes += value.remaining();
  }

  private void putLong(long value) {
    hash.update(number.clear().putLong(0, value));
    bytes += Long.BYTES;
  }
}
