package io.vicinal.formats.value;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refers to a well-formed JSON array within a message, which is read once its target type is known.
 */
public final class JsonArray {
  private final byte[] bytes;
  private final int offset;
  private final int length;
  private final int size;

  /** The elements, if all are numbers: most such arrays are vectors, which are then read once. */
  private final float @Nullable [] floats;

  JsonArray(byte[] bytes, int offset, int length, int size, float @Nullable [] floats) {
    this.floats = floats;
    this.bytes = bytes;
    this.offset = offset;
    this.length = length;
    this.size = size;
  }

  /** The number of elements. */
  public int size() {
    return size;
  }

  /** Returns whether the array was read as numbers. */
  public boolean isOfNumbers() {
    return floats != null;
  }

  /** Parses the elements into plain values. */
  public List<?> elements() {
    return JsonValues.read(bytes, offset, length, JsonValues::elements);
  }

  /** The elements, which must be numbers. */
  public float[] floats() {
    return floats != null
        ? floats
        : JsonValues.read(bytes, offset, length, json -> json.floats(size));
  }

  /** Whether its text may have the words NaN or Infinity, which JSON lacks. */
  boolean mayHoldNonFinite() {
    String text = toString();
    return text.contains("NaN") || text.contains("INF") || text.contains("Infinity");
  }

  /** As it was written. */
  String text() {
    return PlainValues.text(ByteBuffer.wrap(bytes, offset, length));
  }

  @Override
  public String toString() {
    return new String(bytes, offset, length, StandardCharsets.UTF_8);
  }
}
