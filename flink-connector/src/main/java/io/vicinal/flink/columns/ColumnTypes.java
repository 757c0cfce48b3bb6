package io.vicinal.flink.columns;

import static io.vicinal.api.LogicalType.INT16;
import static io.vicinal.api.LogicalType.INT8;
import static io.vicinal.api.LogicalType.TIME;
import static io.vicinal.api.LogicalType.TIMESTAMP_NTZ;
import static io.vicinal.api.LogicalType.UUID;
import static io.vicinal.api.LogicalType.VARIANT;

import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.AttributeType.Text;
import io.vicinal.api.ElementType;
import io.vicinal.api.ScalarType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.CharType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The types of Flink's columns and those of a collection, for SQL and for Flink CDC. */
public final class ColumnTypes {
  /** Digits of a second that a timestamp attribute keeps. */
  static final int TIMESTAMP_PRECISION = 6;

  /** Digits of a second that Flink keeps of a time of day, whatever its column declares. */
  static final int TIME_PRECISION = 3;

  private static final List<AttributeType> INTEGERS =
      List.of(INT8, INT16, ScalarType.INT32, ScalarType.INT64);

  private ColumnTypes() {}

  /** The type of an attribute made of a column; none if no attribute can hold it. */
  public static Optional<AttributeType> attribute(LogicalType column) {
    return switch (column.getTypeRoot()) {
      case BOOLEAN -> Optional.of(ScalarType.BOOLEAN);
      case TINYINT -> Optional.of(INT8);
      case SMALLINT -> Optional.of(INT16);
      case INTEGER -> Optional.of(ScalarType.INT32);
      case BIGINT -> Optional.of(ScalarType.INT64);
      case FLOAT -> Optional.of(ScalarType.FLOAT32);
      case DOUBLE -> Optional.of(ScalarType.FLOAT64);
      case DECIMAL -> Optional.of(decimal((DecimalType) column));
      case CHAR -> Optional.of(Text.fixed(((CharType) column).getLength()));
      case VARCHAR -> Optional.of(text(((VarCharType) column).getLength()));
      case BINARY, VARBINARY -> Optional.of(ScalarType.BINARY);
      case DATE -> Optional.of(ScalarType.DATE);
      case TIME_WITHOUT_TIME_ZONE -> Optional.of(TIME);
      case TIMESTAMP_WITHOUT_TIME_ZONE -> Optional.of(TIMESTAMP_NTZ);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> Optional.of(ScalarType.TIMESTAMP);
      case ARRAY -> array(((ArrayType) column).getElementType());
      case MAP, MULTISET -> map(asMap(column));
      case ROW -> struct((RowType) column);
      default -> isVariant(column) ? Optional.of(VARIANT) : Optional.empty();
    };
  }

  /** Whether a column is a {@code VARIANT}; by name, as Flink 1.20 lacks the constant. */
  public static boolean isVariant(LogicalType column) {
    return column.getTypeRoot().name().equals("VARIANT");
  }

  private static AttributeType decimal(DecimalType column) {
    return new AttributeType.Decimal(column.getPrecision(), column.getScale());
  }

  private static AttributeType text(int length) {
    return length == VarCharType.MAX_LENGTH ? ScalarType.STRING : Text.limited(length);
  }

  private static Optional<AttributeType> array(LogicalType element) {
    return attribute(element).map(type -> AttributeType.Array.of(type, element.isNullable()));
  }

  private static Optional<AttributeType> map(MapType column) {
    LogicalType values = column.getValueType();
    return attribute(column.getKeyType())
        .flatMap(key ->
            attribute(values).map(value -> new AttributeType.Map(key, value, values.isNullable())));
  }

  private static Optional<AttributeType> struct(RowType column) {
    List<Struct.Field> fields = new ArrayList<>();
    for (RowType.RowField field : column.getFields()) {
      Optional<AttributeType> type = attribute(field.getType());
      if (type.isEmpty()) {
        return Optional.empty();
      }
      boolean nullable = field.getType().isNullable();
      fields.add(new Struct.Field(field.getName(), type.get(), nullable, field.getDescription()));
    }
    return Optional.of(new Struct(fields));
  }

  /** A map, or a multiset as Flink holds it: a map from its elements to their counts. */
  static MapType asMap(LogicalType column) {
    return column instanceof MultisetType multiset
        ? new MapType(multiset.getElementType(), new IntType(false))
        : (MapType) column;
  }

  /**
   * Whether a column is written to an attribute and read from it. The fields of a row go by their
   * names. Lengths, nulls and digits of a second are left to the check of each value.
   */
  static boolean fits(LogicalType column, AttributeType attribute) {
    if (attribute instanceof AttributeType.Array list) {
      return column instanceof ArrayType array && fits(array.getElementType(), list.element());
    }
    if (attribute instanceof AttributeType.Map map) {
      return (column instanceof MapType || column instanceof MultisetType)
          && fits(asMap(column).getKeyType(), map.key())
          && fits(asMap(column).getValueType(), map.value());
    }
    if (attribute instanceof Struct struct) {
      return column instanceof RowType row
          && row.getFields().stream().allMatch(field -> fits(field, struct));
    }
    return column.is(LogicalTypeFamily.CHARACTER_STRING)
        ? isText(attribute) || attribute == VARIANT
        : attribute(column).equals(Optional.of(attribute));
  }

  private static boolean fits(RowType.RowField field, Struct struct) {
    return struct
        .findField(field.getName())
        .filter(f -> fits(field.getType(), f.type()))
        .isPresent();
  }

  /** The paths of the struct fields, at any depth, that a column lacks though it {@link #fits}. */
  static List<String> omitted(String path, LogicalType column, AttributeType attribute) {
    List<String> paths = new ArrayList<>();
    if (attribute instanceof AttributeType.Array list) {
      paths.addAll(omitted(path, ((ArrayType) column).getElementType(), list.element()));
    } else if (attribute instanceof AttributeType.Map map) {
      paths.addAll(omitted(path, asMap(column).getKeyType(), map.key()));
      paths.addAll(omitted(path, asMap(column).getValueType(), map.value()));
    } else if (attribute instanceof Struct struct) {
      RowType row = (RowType) column;
      for (Struct.Field field : struct.fields()) {
        String inner = path + "." + field.name();
        int position = row.getFieldIndex(field.name());
        paths.addAll(
            position < 0 ? List.of(inner) : omitted(inner, row.getTypeAt(position), field.type()));
      }
    }
    return paths;
  }

  /** Whether the values of an attribute are strings to Flink. */
  public static boolean isText(AttributeType type) {
    return type == ScalarType.STRING
        || type == ScalarType.JSON
        || type == UUID
        || type instanceof Text;
  }

  /** The type with all digits of a second, if a column of times or timestamps declares fewer. */
  public static Optional<DataType> finer(LogicalType column) {
    if (!column.isAnyOf(LogicalTypeFamily.TIME, LogicalTypeFamily.TIMESTAMP)) {
      return Optional.empty();
    }
    int digits = LogicalTypeChecks.getPrecision(column);
    return attribute(column)
        .map(type -> sql(type))
        .filter(full -> digits < LogicalTypeChecks.getPrecision(full.getLogicalType()));
  }

  /** Whether an attribute holds integers, of any width. */
  public static boolean isInteger(AttributeType type) {
    return INTEGERS.contains(type);
  }

  /** Whether both are types of integers, and the first holds every value of the second. */
  public static boolean isAsWide(AttributeType type, AttributeType other) {
    return isInteger(other) && INTEGERS.indexOf(type) >= INTEGERS.indexOf(other);
  }

  /** The type of the components, if a column can hold vectors. */
  public static Optional<ElementType> components(LogicalType column) {
    if (!(column instanceof ArrayType array)) {
      return Optional.empty();
    }
    return switch (array.getElementType().getTypeRoot()) {
      case FLOAT -> Optional.of(ElementType.FLOAT32);
      case DOUBLE -> Optional.of(ElementType.FLOAT64);
      default -> Optional.empty();
    };
  }

  /** The SQL type of a vector field. */
  public static DataType sql(ElementType components) {
    return DataTypes.ARRAY(
        components == ElementType.FLOAT64 ? DataTypes.DOUBLE() : DataTypes.FLOAT());
  }

  private static DataType sql(AttributeType type, boolean nullable) {
    return nullable ? sql(type) : sql(type).notNull();
  }

  /** The nullable SQL type of an attribute, or of a value within one. */
  public static DataType sql(AttributeType type) {
    if (type instanceof ScalarType scalar) {
      return sql(scalar);
    }
    if (type instanceof io.vicinal.api.LogicalType logical) {
      return sql(logical);
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return DataTypes.DECIMAL(decimal.precision(), decimal.scale());
    }
    if (type instanceof Text text) {
      return sql(text);
    }
    if (type instanceof AttributeType.Array array) {
      return DataTypes.ARRAY(sql(array.element(), array.nullableElements()));
    }
    if (type instanceof AttributeType.Map map) {
      return DataTypes.MAP(sql(map.key()), sql(map.value(), map.nullableValues()));
    }
    return DataTypes.ROW(((Struct) type).fields().stream().map(ColumnTypes::field).toList());
  }

  private static DataTypes.Field field(Struct.Field field) {
    DataType type = sql(field.type(), field.nullable());
    return field
        .comment()
        .map(comment -> DataTypes.FIELD(field.name(), type, comment))
        .orElseGet(() -> DataTypes.FIELD(field.name(), type));
  }

  /** Flink has neither collations nor columns of length 0. */
  private static DataType sql(Text text) {
    if (text.length() == 0) {
      return DataTypes.STRING();
    }
    return text.kind() == Text.Kind.CHAR
        ? DataTypes.CHAR(text.length())
        : DataTypes.VARCHAR(text.length());
  }

  private static DataType sql(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> DataTypes.BOOLEAN();
      case INT32 -> DataTypes.INT();
      case INT64 -> DataTypes.BIGINT();
      case FLOAT32 -> DataTypes.FLOAT();
      case FLOAT64 -> DataTypes.DOUBLE();
      case STRING, JSON -> DataTypes.STRING();
      case DATE -> DataTypes.DATE();
      case TIMESTAMP -> DataTypes.TIMESTAMP_LTZ(TIMESTAMP_PRECISION);
      case BINARY -> DataTypes.BYTES();
    };
  }

  private static DataType sql(io.vicinal.api.LogicalType type) {
    return switch (type) {
      case INT8 -> DataTypes.TINYINT();
      case INT16 -> DataTypes.SMALLINT();
      case TIMESTAMP_NTZ -> DataTypes.TIMESTAMP(TIMESTAMP_PRECISION);
      case TIME -> DataTypes.TIME(TIME_PRECISION);
      case UUID -> DataTypes.STRING();
      case VARIANT -> VariantColumns.type();
    };
  }
}
