package io.vicinal.tools.parquet;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ElementType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ArrowSchemas;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Type.Repetition;
import org.apache.parquet.schema.Types;
import org.apache.parquet.schema.Types.PrimitiveBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The columns of an exported file: those of the table, in its order, required where it is NOT NULL.
 *
 * <pre>
 * vectors    list of float, or of double if declared so
 * sparse     group {indices: list of int32, values: list of float}
 * attributes the Parquet type of the same meaning; times in microseconds
 * </pre>
 *
 * <p>Spark reads neither FLOAT16 nor UUID, so those are written as float and string. Parquet has no
 * empty group, so a struct without fields is the JSON text {@code {}}. The {@link #COLLECTION}
 * keeps the declared types. Lists have the three levels that the format asks for.
 */
final class RecordColumns {
  /** The key of the file's metadata that holds the collection's document. */
  static final String COLLECTION = "vicinal.collection";

  static final String LIST = "list";
  static final String ELEMENT = "element";
  static final String ENTRIES = "key_value";
  static final String KEY = "key";
  static final String VALUE = "value";

  /** The largest precisions of decimals that are stored as integers. */
  static final int INT32_DIGITS = 9;

  static final int INT64_DIGITS = 18;
  static final int DECIMAL_BYTES = 16;

  private static final byte VARIANT_VERSION = 1;

  private RecordColumns() {}

  static MessageType of(List<TableColumn> columns) {
    return new MessageType("records", columns.stream().map(RecordColumns::of).toList());
  }

  /** The paths of the columns with the components of vectors, of which no two are equal. */
  static List<String> components(List<TableColumn> columns) {
    String element = "." + LIST + "." + ELEMENT;
    List<String> paths = new ArrayList<>();
    for (TableColumn column : columns) {
      if (column instanceof VectorField) {
        paths.add(column.name() + element);
      } else if (column instanceof SparseField) {
        paths.add(column.name() + "." + ArrowSchemas.VALUES + element);
      }
    }
    return paths;
  }

  private static Type of(TableColumn column) {
    if (column instanceof Attribute attribute) {
      return of(column.name(), attribute.type(), column.nullable());
    }
    if (column instanceof VectorField field) {
      boolean wide = field.elementType() == ElementType.FLOAT64;
      ListType list = new ListType(wide ? ScalarType.FLOAT64 : ScalarType.FLOAT32);
      return of(column.name(), list, column.nullable());
    }
    return Types.optionalGroup()
        .addField(of(ArrowSchemas.INDICES, new ListType(ScalarType.INT32), false))
        .addField(of(ArrowSchemas.VALUES, new ListType(ScalarType.FLOAT32), false))
        .named(column.name());
  }

  private static Type of(String name, AttributeType type, boolean nullable) {
    Repetition repetition = nullable ? Repetition.OPTIONAL : Repetition.REQUIRED;
    if (type instanceof ScalarType scalar) {
      return Types.primitive(stored(scalar), repetition).as(meaning(scalar)).named(name);
    } else if (type instanceof LogicalType logical) {
      return logical(name, logical, repetition);
    } else if (type instanceof AttributeType.Decimal decimal) {
      return decimal(decimal, repetition)
          .as(LogicalTypeAnnotation.decimalType(decimal.scale(), decimal.precision()))
          .named(name);
    } else if (type instanceof AttributeType.Array array) {
      return Types.list(repetition)
          .element(of(ELEMENT, array.element(), array.nullableElements()))
          .named(name);
    } else if (type instanceof AttributeType.Map map) {
      return Types.map(repetition)
          .key(of(KEY, map.key(), false))
          .value(of(VALUE, map.value(), map.nullableValues()))
          .named(name);
    } else if (type instanceof AttributeType.Struct struct) {
      List<Type> fields =
          struct.fields().stream()
              .map(each -> of(each.name(), each.type(), each.nullable()))
              .toList();
      return fields.isEmpty()
          ? of(name, ScalarType.JSON, nullable)
          : new GroupType(repetition, name, fields);
    }
    return of(name, ScalarType.STRING, nullable);
  }

  private static Type logical(String name, LogicalType type, Repetition repetition) {
    PrimitiveBuilder<PrimitiveType> int32 = Types.primitive(PrimitiveTypeName.INT32, repetition);
    PrimitiveBuilder<PrimitiveType> int64 = Types.primitive(PrimitiveTypeName.INT64, repetition);
    return switch (type) {
      case INT8 -> int32.as(LogicalTypeAnnotation.intType(Byte.SIZE, true)).named(name);
      case INT16 -> int32.as(LogicalTypeAnnotation.intType(Short.SIZE, true)).named(name);
      case TIMESTAMP_NTZ ->
          int64.as(LogicalTypeAnnotation.timestampType(false, TimeUnit.MICROS)).named(name);
      case TIME -> int64.as(LogicalTypeAnnotation.timeType(false, TimeUnit.MICROS)).named(name);
      case UUID -> of(name, ScalarType.STRING, repetition == Repetition.OPTIONAL);
      case VARIANT ->
          Types.buildGroup(repetition)
              .as(LogicalTypeAnnotation.variantType(VARIANT_VERSION))
              .addField(of(ArrowSchemas.VARIANT_METADATA, ScalarType.BINARY, false))
              .addField(of(ArrowSchemas.VARIANT_VALUE, ScalarType.BINARY, false))
              .named(name);
    };
  }

  private static PrimitiveBuilder<PrimitiveType> decimal(
      AttributeType.Decimal type, Repetition repetition) {
    if (type.precision() > INT64_DIGITS) {
      return Types.primitive(PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY, repetition)
          .length(DECIMAL_BYTES);
    }
    boolean narrow = type.precision() <= INT32_DIGITS;
    return Types.primitive(narrow ? PrimitiveTypeName.INT32 : PrimitiveTypeName.INT64, repetition);
  }

  private static PrimitiveTypeName stored(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> PrimitiveTypeName.BOOLEAN;
      case INT32, DATE -> PrimitiveTypeName.INT32;
      case INT64, TIMESTAMP -> PrimitiveTypeName.INT64;
      case FLOAT32 -> PrimitiveTypeName.FLOAT;
      case FLOAT64 -> PrimitiveTypeName.DOUBLE;
      case STRING, BINARY, JSON -> PrimitiveTypeName.BINARY;
    };
  }

  private static @Nullable LogicalTypeAnnotation meaning(ScalarType type) {
    return switch (type) {
      case STRING -> LogicalTypeAnnotation.stringType();
      case JSON -> LogicalTypeAnnotation.jsonType();
      case DATE -> LogicalTypeAnnotation.dateType();
      case TIMESTAMP -> LogicalTypeAnnotation.timestampType(true, TimeUnit.MICROS);
      case BOOLEAN, INT32, INT64, FLOAT32, FLOAT64, BINARY -> null;
    };
  }
}
