package io.vicinal.formats.convert;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SparseVector;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.JsonArray;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts plain values to vectors. The schema checks later whether a vector fits its field. */
public final class VectorValues {
  /** What Spark, Pinecone and others say of a sparse vector beside its components. */
  private static final Set<String> SPARSE_PARTS =
      Set.of("indices", "values", "size", "dimension", "dimensions", "type");

  /** How pgvector prints a {@code sparsevec}. */
  private static final Pattern SPARSE_TEXT = Pattern.compile("\\{([^{}]*+)}/[0-9]++");

  private final BinaryValues binaries;
  private final VectorBytes components;

  /** Creates a converter that reads binary vectors as the options say. */
  public VectorValues(FormatOptions options, Ambiguities ambiguities) {
    this.binaries = new BinaryValues(options.binaryEncoding, ambiguities);
    this.components = new VectorBytes(options);
  }

  /** Of numbers, of float32 bytes, or of PostgreSQL's texts {@code [1,2,3]} and {@code {1,2,3}}. */
  public DenseVector dense(Object value) {
    return DenseVector.of(floats(value));
  }

  /**
   * Of {@code {indices, values}}, of components by index, of Debezium's {@code {dimensions,
   * vector}}, or of pgvector's text.
   */
  public SparseVector sparse(Object value) {
    if (value instanceof Map<?, ?> parts) {
      List<?> indices = PlainValues.elements(parts.get("indices"));
      if (indices != null
          && parts.containsKey("values")
          && SPARSE_PARTS.containsAll(parts.keySet())) {
        return SparseVector.of(indices(indices), floats(parts.get("values")));
      }
      if (parts.size() == 2 && parts.containsKey("dimensions")) {
        return sparseOfMap(parts.get("vector"));
      }
    } else if (value instanceof CharSequence text) {
      Matcher printed = SPARSE_TEXT.matcher(text);
      if (printed.matches()) {
        Stream<String> pairs = Stream.of(printed.group(1).split(",")).filter(s -> !s.isEmpty());
        return sparseOfMap(pairs.map(pair -> List.of(pair.split(":"))).toList());
      }
    } else if (PlainValues.entries(value) != null) {
      return sparseOfMap(value);
    }
    if (value instanceof Map<?, ?> map
        && map.keySet().stream()
            .allMatch(key -> key != null && Numbers.ifText(key) instanceof Number)) {
      return sparseOfMap(map);
    }
    throw Invalid.vector(
        Refusal.show(value)
            + "; expected an object of 'indices' and 'values', or of components by index");
  }

  /** Whether a value has the form and the length of a dense vector, in any encoding. */
  public static boolean mayHold(@Nullable Object value, int dimension) {
    int length = Float.BYTES * dimension;
    if (value instanceof String text) {
      if (text.startsWith("[")) {
        return mayHold(JsonValues.embedded(text), dimension);
      }
      if (text.length() == 2 * length && text.chars().allMatch(HexFormat::isHexDigit)) {
        return true;
      }
    }
    ByteBuffer bytes = PlainValues.bytesOrBase64(value);
    List<?> elements = PlainValues.size(value) == dimension ? PlainValues.elements(value) : null;
    return elements == null
        ? bytes != null && bytes.remaining() == length
        : elements.get(0) instanceof Number;
  }

  private float[] floats(@Nullable Object value) {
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
    String text = value instanceof CharSequence ? value.toString().strip() : "";
    if (text.startsWith("[") || (text.startsWith("{") && text.endsWith("}"))) {
      return floatsOfText(
          text.replace('{', '[').replace('}', ']').getBytes(StandardCharsets.UTF_8));
    }
    ByteBuffer bytes = value == null ? null : binaries.of(value);
    if (bytes != null && isText(bytes)) {
      return floatsOfText(PlainValues.copy(bytes));
    }
    if (bytes == null || bytes.remaining() % Float.BYTES != 0) {
      throw Invalid.vector(
          Refusal.show(value) + "; expected an array of numbers, or little-endian float32 bytes");
    }
    return components.floats(bytes);
  }

  private float[] floatsOfText(byte[] array) {
    return floats(JsonValues.read(array));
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
      floats[i] =
          element instanceof Number number
              ? number.floatValue()
              : PlainValues.component(i, element);
      i++;
    }
    return floats;
  }

  private static int[] indices(List<?> numbers) {
    return numbers.stream().mapToInt(VectorValues::index).toArray();
  }

  private static int index(@Nullable Object value) {
    Integer index = value == null ? null : PlainValues.int32(Numbers.ifText(value));
    if (index == null) {
      throw Invalid.vector(
          "index " + Refusal.show(value) + "; expected 0.." + SparseVector.MAX_INDEX);
    }
    return index;
  }

  private static SparseVector sparseOfMap(@Nullable Object map) {
    List<PlainValues.Entry> entries = PlainValues.entries(map);
    if (entries == null) {
      throw Invalid.vector(Refusal.show(map) + "; expected the components by index");
    }
    return SparseVector.of(
        indices(entries.stream().map(PlainValues.Entry::key).toList()),
        unboxed(entries.stream().map(PlainValues.Entry::value).toList()));
  }
}
