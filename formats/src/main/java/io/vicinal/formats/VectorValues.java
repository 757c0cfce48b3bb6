package io.vicinal.formats;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plain values as vectors. Whether they suit their field is for the schema to say. */
final class VectorValues {
  private VectorValues() {}

  /** Of numbers, of little-endian float32 bytes, or of pgvector's text, {@code [1,2,3]}. */
  static DenseVector dense(Object value) {
    return DenseVector.of(floats(value));
  }

  /** Of {@code {indices, values}}, or of Debezium's {@code {dimensions, vector}}. */
  static SparseVector sparse(Object value) {
    if (value instanceof Map<?, ?> parts && parts.size() == 2) {
      List<?> indices = PlainValues.elements(parts.get("indices"));
      if (indices != null) {
        return SparseVector.of(indices(indices), floats(parts.get("values")));
      }
      if (parts.containsKey("dimensions")) {
        return sparseOfMap(parts.get("vector"));
      }
    }
    throw invalid(Refusal.show(value) + "; expected an object of 'indices' and 'values'");
  }

  static VicinalException noNumber(int component, @Nullable Object found) {
    return invalid("component " + component + " is " + Refusal.show(found) + "; expected a number");
  }

  private static float[] floats(@Nullable Object value) {
    if (value instanceof float[] floats) {
      return floats;
    }
    if (value instanceof JsonArray array) {
      return array.floats();
    }
    if (value instanceof double[] doubles) {
      return rounded(doubles);
    }
    if (value instanceof List<?> numbers) {
      return unboxed(numbers);
    }
    ByteBuffer bytes =
        value instanceof CharSequence text && text.toString().startsWith("[")
            ? StandardCharsets.UTF_8.encode(text.toString())
            : PlainValues.bytesOrBase64(value);
    if (bytes != null && isText(bytes)) {
      return floats(JsonValues.read(PlainValues.copy(bytes)));
    }
    if (bytes == null || bytes.remaining() % Float.BYTES != 0) {
      throw invalid(
          Refusal.show(value) + "; expected an array of numbers, or little-endian float32 bytes");
    }
    float[] floats = new float[bytes.remaining() / Float.BYTES];
    bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(floats);
    return floats;
  }

  /**
   * A Debezium that does not know pgvector sends its text as bytes, which must not pass for floats.
   * Floats do not pass for text: one whose last byte is a bracket is above 10^17.
   */
  private static boolean isText(ByteBuffer bytes) {
    return bytes.hasRemaining() && bytes.get(0) == '[' && bytes.get(bytes.limit() - 1) == ']';
  }

  private static float[] rounded(double[] doubles) {
    float[] floats = new float[doubles.length];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (float) doubles[i];
    }
    return floats;
  }

  private static float[] unboxed(List<?> numbers) {
    float[] floats = new float[numbers.size()];
    int i = 0;
    for (Object element : numbers) {
      if (!(element instanceof Number number)) {
        throw noNumber(i, element);
      }
      floats[i++] = number.floatValue();
    }
    return floats;
  }

  private static int[] indices(List<?> numbers) {
    return numbers.stream().mapToInt(VectorValues::index).toArray();
  }

  private static int index(@Nullable Object value) {
    Integer index = PlainValues.int32(value);
    if (index == null) {
      throw invalid("index " + Refusal.show(value) + "; expected 0.." + SparseVector.MAX_INDEX);
    }
    return index;
  }

  /** A map whose keys are numbers is an array of pairs in JSON, and one of records in Avro. */
  private static SparseVector sparseOfMap(@Nullable Object map) {
    List<?> entries =
        map instanceof Map<?, ?> given ? List.copyOf(given.entrySet()) : PlainValues.elements(map);
    if (entries == null) {
      throw invalid(Refusal.show(map) + "; expected the components by index");
    }
    List<@Nullable Object> indices = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    for (Object entry : entries) {
      List<?> pair = PlainValues.elements(entry);
      if (pair != null && pair.size() == 2) {
        indices.add(pair.get(0));
        values.add(pair.get(1));
      } else if (entry instanceof Map<?, ?> record) {
        indices.add(record.get("key"));
        values.add(record.get("value"));
      } else if (entry instanceof Map.Entry<?, ?> mapped) {
        indices.add(mapped.getKey());
        values.add(mapped.getValue());
      } else {
        throw invalid(Refusal.show(entry) + "; expected an index and its component");
      }
    }
    return SparseVector.of(indices(indices), unboxed(values));
  }

  private static VicinalException invalid(String problem) {
    return new VicinalException(ErrorCode.INVALID_VECTOR, problem);
  }
}
