package io.vicinal.flink.columns;

import io.vicinal.api.Variant;
import io.vicinal.formats.value.PlainValues;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.variant.BinaryVariant;

/** Columns of the type {@code VARIANT}, whose encoding is Parquet's, as the store's is. */
final class VariantColumns {
  private VariantColumns() {}

  static DataType type() {
    return DataTypes.VARIANT();
  }

  static Variant toApi(Object value) {
    BinaryVariant binary = (BinaryVariant) value;
    return Variant.of(binary.getMetadata(), binary.getValue());
  }

  static Object toInternal(Variant variant) {
    return new BinaryVariant(
        PlainValues.copy(variant.value()), PlainValues.copy(variant.metadata()));
  }

  static String toJson(Object value) {
    return ((BinaryVariant) value).toJson();
  }
}
