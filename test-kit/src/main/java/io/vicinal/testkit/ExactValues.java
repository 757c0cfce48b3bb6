package io.vicinal.testkit;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Precision;
import io.vicinal.api.VectorRecord;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The form in which a written record is read, as {@link AttributeType} documents it. */
final class ExactValues {
  private ExactValues() {}

  /**
   * With the columns of its key, vectors in their field's precision, decimals in their type's
   * scale, and no null field of a struct.
   */
  static VectorRecord asRead(CollectionSchema schema, VectorRecord record) {
    Map<String, Object> values = new LinkedHashMap<>(schema.withKeyColumns(record).attributes());
    values.replaceAll((name, value) -> asRead(schema.attribute(name).type(), value));
    Map<String, DenseVector> vectors = new LinkedHashMap<>(record.vectors());
    vectors.replaceAll((name, vector) -> asRead(schema.vectorField(name).precision(), vector));
    return new VectorRecord(record.id(), vectors, record.sparseVectors(), values);
  }

  private static DenseVector asRead(Precision precision, DenseVector vector) {
    if (precision == Precision.FLOAT32) {
      return vector;
    }
    float[] components = vector.toArray();
    for (int i = 0; i < components.length; i++) {
      // Float16 has ten bits after the point, and no exponent below -14.
      double step = Math.scalb(1.0, Math.max(-14, Math.getExponent(components[i])) - 10);
      components[i] = (float) (Math.rint(components[i] / step) * step);
    }
    return DenseVector.of(components);
  }

  private static Object asRead(AttributeType type, Object value) {
    if (type instanceof AttributeType.Decimal decimal) {
      return ((BigDecimal) value).setScale(decimal.scale());
    }
    if (type instanceof AttributeType.Array array) {
      return ((List<?>) value).stream().map(each -> orNull(array.element(), each)).toList();
    }
    if (type instanceof AttributeType.Map map) {
      Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
      ((Map<?, ?>) value)
          .forEach((key, each) -> entries.put(asRead(map.key(), key), orNull(map.value(), each)));
      return entries;
    }
    return type instanceof AttributeType.Struct struct ? fields(struct, (Map<?, ?>) value) : value;
  }

  private static Map<String, Object> fields(AttributeType.Struct type, Map<?, ?> written) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (AttributeType.Struct.Field field : type.fields()) {
      Object value = written.get(field.name());
      if (value != null) {
        fields.put(field.name(), asRead(field.type(), value));
      }
    }
    return fields;
  }

  private static @Nullable Object orNull(AttributeType type, @Nullable Object value) {
    return value == null ? null : asRead(type, value);
  }
}
