package io.vicinal.tools.load;

import io.vicinal.api.AttributeType;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.FloatList;
import io.vicinal.arrow.JsonText;
import io.vicinal.tools.files.NumberLists;
import io.vicinal.tools.files.ValueEncoding;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The vectors that values of files stand for. Components are rounded to float32. */
final class VectorValues {
  private static final AttributeType ANY_LIST = new ListType(ScalarType.FLOAT64, true);
  private static final AttributeType SPARSE =
      new AttributeType.Struct(
          List.of(
              new AttributeType.Struct.Field(
                  ArrowSchemas.INDICES, new ListType(ScalarType.INT32), false, Optional.empty()),
              new AttributeType.Struct.Field(
                  ArrowSchemas.VALUES, new ListType(ScalarType.FLOAT64), false, Optional.empty())));

  private VectorValues() {}

  /** Whether a value is a list of numbers, or a text that is meant as one. */
  static boolean looksDense(Object value) {
    List<?> list = value instanceof String text ? NumberLists.parse(text) : null;
    list = value instanceof List<?> given ? given : list;
    return list == null
        ? value instanceof String text && NumberLists.isAbbreviated(text)
        : !list.isEmpty() && list.get(0) instanceof Number;
  }

  /** The dense vector of a list of numbers or of its text; null if the value marks a gap. */
  static @Nullable DenseVector dense(Object value, ValueEncoding encoding) {
    if (value instanceof FloatList floats && !floats.isEmpty()) {
      return DenseVector.of(floats.toFloats());
    }
    List<?> list = components(value, encoding);
    if (list == null) {
      return null;
    }
    float[] components = new float[list.size()];
    for (int i = 0; i < components.length; i++) {
      Object component = list.get(i);
      if (!(component instanceof Number number)) {
        throw Invalid.vector(
            "component " + i + " is " + JsonText.of(component) + "; expected a number");
      }
      components[i] = number.floatValue();
    }
    if (components.length == 0) {
      throw Invalid.vector("an empty list; expected a vector, or null if the row has none");
    }
    return DenseVector.of(components);
  }

  private static @Nullable List<?> components(Object value, ValueEncoding encoding) {
    if (value instanceof List<?> list) {
      return list;
    }
    if (value instanceof String text) {
      List<Number> numbers = NumberLists.parse(text);
      if (numbers != null) {
        return numbers;
      }
      if (NumberLists.isAbbreviated(text)) {
        throw Invalid.vector(
            text
                + " lacks the components that NumPy left out; expected all of them: save the"
                + " vectors as lists, with tolist(), or as Parquet");
      }
    }
    try {
      return (List<?>) encoding.convert(ANY_LIST, value, ScalarConverter.REQUEST);
    } catch (VicinalException e) {
      String fault = String.valueOf(e.getMessage()).replaceFirst("; expected [^;]*$", "");
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR, fault + "; expected a list of numbers such as [0.1, 0.2]", e);
    }
  }

  /** The sparse vector of a struct of indices and values; null if the value marks a gap. */
  static @Nullable SparseVector sparse(Object value, ValueEncoding encoding) {
    if (!(encoding.convert(SPARSE, value, ScalarConverter.REQUEST) instanceof Map<?, ?> parts)) {
      return null;
    }
    List<?> indices = (List<?>) Objects.requireNonNull(parts.get(ArrowSchemas.INDICES));
    List<?> values = (List<?>) Objects.requireNonNull(parts.get(ArrowSchemas.VALUES));
    float[] weights = new float[values.size()];
    for (int i = 0; i < weights.length; i++) {
      weights[i] = ((Number) values.get(i)).floatValue();
    }
    return SparseVector.of(indices.stream().mapToInt(Integer.class::cast).toArray(), weights);
  }
}
