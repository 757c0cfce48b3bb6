package io.vicinal.arrow;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.Projection;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The Arrow schemas of records and of writes.
 *
 * <pre>
 * id         int64 or utf8, not null
 * vectors    fixed_size_list&lt;item: float32 not null&gt;[dimension]
 * sparse     struct&lt;indices: list&lt;item: int32 not null&gt;,
 *            values: list&lt;item: float32 not null&gt;&gt;, as many of both, indices ascending
 * attributes bool, int32, int64, float, double, utf8, date32, timestamp[us, UTC], binary,
 *            int8, int16, timestamp[us], time64[us], decimal128, list&lt;item: …&gt;, map, struct;
 *            json, uuid, char and varchar are utf8;
 *            variant is struct&lt;value, metadata: binary&gt;
 * </pre>
 *
 * <p>Columns are nullable but for the id: a write that deletes has no vectors. The metadata of a
 * vector column names its {@value #METRIC}, that of a column whose type Arrow does not tell has its
 * name under {@value #TYPE}. The id and the system columns have the names that the {@link
 * CollectionSchema} gives them.
 */
public final class ArrowSchemas {
  /** The metadata key of a vector column with the metric's name, in lower case. */
  public static final String METRIC = "vicinal.metric";

  /**
   * The metadata key of a column whose type Arrow does not tell, with its name in {@link TypeText}.
   */
  public static final String TYPE = "vicinal.type";

  /** The child of a sparse vector column with the indices. */
  public static final String INDICES = "indices";

  /** The child of a sparse vector column with the components. */
  public static final String VALUES = "values";

  /** The child of a variant column with the encoded values. */
  public static final String VARIANT_VALUE = "value";

  /** The child of a variant column with their dictionaries. */
  public static final String VARIANT_METADATA = "metadata";

  private static final String ITEM = "item";
  private static final int DECIMAL_BITS = 128;

  /** In the order and with the mark by which Spark knows a variant. */
  private static final List<Field> VARIANT_PARTS =
      List.of(
          Field.nullable(VARIANT_VALUE, new ArrowType.Binary()),
          new Field(
              VARIANT_METADATA,
              new FieldType(true, new ArrowType.Binary(), null, Map.of("variant", "true")),
              null));

  private ArrowSchemas() {}

  /** The columns of whole records. */
  public static Schema records(CollectionSchema schema) {
    return records(schema, Projection.ALL);
  }

  /**
   * The columns of records with the projected fields, in the order of the schema.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} if the projection names others
   */
  public static Schema records(CollectionSchema schema, Projection projection) {
    projection.check(schema);
    List<Field> columns = new ArrayList<>();
    columns.add(id(schema));
    projection.vectorFields(schema).forEach(name -> columns.add(vector(schema.vectorField(name))));
    projection.sparseFields(schema).forEach(name -> columns.add(sparse(schema.sparseField(name))));
    projection.attributes(schema).forEach(name -> columns.add(attribute(schema.attribute(name))));
    return new Schema(columns);
  }

  /**
   * The columns of write batches: {@value WriteBatches#OPERATION} (int8), then those of records.
   */
  public static Schema writes(CollectionSchema schema) {
    List<Field> columns = new ArrayList<>();
    String operation = WriteBatches.prefix(schema) + WriteBatches.OPERATION;
    columns.add(Field.notNullable(operation, new ArrowType.Int(Byte.SIZE, true)));
    columns.addAll(records(schema).getFields());
    return new Schema(columns);
  }

  /**
   * The columns of write batches in which some changes are patches or have conditions: those of
   * {@link #writes}, then
   *
   * <pre>
   * _fields      list&lt;item: utf8 not null&gt;, of a patch: what changes; null in the row
   *              removes a field
   * _if_absent   bool, true: only if there is no record of the id
   * _if_version  int64, not null: only if the present record has that version
   * </pre>
   */
  public static Schema conditionalWrites(CollectionSchema schema) {
    List<Field> columns = new ArrayList<>(writes(schema).getFields());
    String prefix = WriteBatches.prefix(schema);
    Field name = new Field(ITEM, FieldType.notNullable(new ArrowType.Utf8()), null);
    columns.add(
        new Field(
            prefix + WriteBatches.FIELDS, FieldType.nullable(new ArrowType.List()), List.of(name)));
    columns.add(Field.nullable(prefix + WriteBatches.IF_ABSENT, new ArrowType.Bool()));
    columns.add(
        Field.nullable(prefix + WriteBatches.IF_VERSION, new ArrowType.Int(Long.SIZE, true)));
    return new Schema(columns);
  }

  /** The column of the ids. */
  public static Field id(CollectionSchema schema) {
    ArrowType arrow =
        schema.idType() == IdType.INT64 ? new ArrowType.Int(Long.SIZE, true) : new ArrowType.Utf8();
    return new Field(schema.idColumn(), FieldType.notNullable(arrow), null);
  }

  /** The column of a vector field. */
  public static Field vector(VectorField field) {
    Map<String, String> metadata = Map.of(METRIC, field.metric().name().toLowerCase(Locale.ROOT));
    FieldType type =
        new FieldType(true, new ArrowType.FixedSizeList(field.dimension()), null, metadata);
    Field item =
        new Field(
            ITEM,
            FieldType.notNullable(new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE)),
            null);
    return new Field(field.name(), type, List.of(item));
  }

  /** The column of a vector field in a segment, with components of the field's precision. */
  public static Field storedVector(VectorField field) {
    Field column = vector(field);
    if (field.precision() == Precision.FLOAT32) {
      return column;
    }
    Field item = Field.notNullable(ITEM, new ArrowType.FloatingPoint(FloatingPointPrecision.HALF));
    return new Field(column.getName(), column.getFieldType(), List.of(item));
  }

  /** The column of a vector field as lists of variable size, in which a null takes four bytes. */
  public static Field variableSize(Field vectors) {
    FieldType type = new FieldType(true, new ArrowType.List(), null, vectors.getMetadata());
    return new Field(vectors.getName(), type, vectors.getChildren());
  }

  /** The column of a sparse field. */
  public static Field sparse(SparseField field) {
    Map<String, String> metadata = Map.of(METRIC, Metric.DOT.name().toLowerCase(Locale.ROOT));
    return new Field(
        field.name(),
        new FieldType(true, new ArrowType.Struct(), null, metadata),
        List.of(
            numbers(INDICES, new ArrowType.Int(Integer.SIZE, true)),
            numbers(VALUES, new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE))));
  }

  private static Field numbers(String name, ArrowType type) {
    Field item = new Field(ITEM, FieldType.notNullable(type), null);
    return new Field(name, FieldType.nullable(new ArrowType.List()), List.of(item));
  }

  /** The column of an attribute. */
  public static Field attribute(Attribute attribute) {
    return column(attribute.name(), attribute.type());
  }

  /** A column of values as an attribute has them, under any name. */
  public static Field column(String name, AttributeType type) {
    Map<String, String> metadata = isTold(type) ? Map.of() : Map.of(TYPE, TypeText.format(type));
    return new Field(name, new FieldType(true, arrow(type), null, metadata), children(type));
  }

  /** Whether a column is one of type {@code json}. */
  public static boolean isJson(Field column) {
    return "json".equals(column.getMetadata().get(TYPE));
  }

  /** Whether the Arrow type says all about the values. */
  private static boolean isTold(AttributeType type) {
    return type != ScalarType.JSON
        && type != LogicalType.UUID
        && type != LogicalType.VARIANT
        && !(type instanceof AttributeType.Text);
  }

  private static List<Field> children(AttributeType type) {
    if (type instanceof AttributeType.Array array) {
      return List.of(column(ITEM, array.element()));
    }
    if (type instanceof AttributeType.Map map) {
      Field key = column(MapVector.KEY_NAME, map.key());
      FieldType required = new FieldType(false, key.getType(), null, key.getMetadata());
      return List.of(
          new Field(
              MapVector.DATA_VECTOR_NAME,
              FieldType.notNullable(new ArrowType.Struct()),
              List.of(
                  new Field(key.getName(), required, key.getChildren()),
                  column(MapVector.VALUE_NAME, map.value()))));
    }
    if (type instanceof AttributeType.Struct struct) {
      return struct.fields().stream().map(field -> column(field.name(), field.type())).toList();
    }
    return type == LogicalType.VARIANT ? VARIANT_PARTS : List.of();
  }

  private static ArrowType arrow(AttributeType type) {
    if (type instanceof ScalarType scalar) {
      return arrow(scalar);
    }
    if (type instanceof LogicalType logical) {
      return arrow(logical);
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return new ArrowType.Decimal(decimal.precision(), decimal.scale(), DECIMAL_BITS);
    }
    if (type instanceof AttributeType.Array) {
      return new ArrowType.List();
    }
    if (type instanceof AttributeType.Map) {
      return new ArrowType.Map(false);
    }
    return type instanceof AttributeType.Struct ? new ArrowType.Struct() : new ArrowType.Utf8();
  }

  private static ArrowType arrow(LogicalType type) {
    return switch (type) {
      case INT8 -> new ArrowType.Int(Byte.SIZE, true);
      case INT16 -> new ArrowType.Int(Short.SIZE, true);
      case TIMESTAMP_NTZ -> new ArrowType.Timestamp(TimeUnit.MICROSECOND, null);
      case TIME -> new ArrowType.Time(TimeUnit.MICROSECOND, Long.SIZE);
      case UUID -> new ArrowType.Utf8();
      case VARIANT -> new ArrowType.Struct();
    };
  }

  private static ArrowType arrow(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> new ArrowType.Bool();
      case INT32 -> new ArrowType.Int(Integer.SIZE, true);
      case INT64 -> new ArrowType.Int(Long.SIZE, true);
      case FLOAT32 -> new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE);
      case FLOAT64 -> new ArrowType.FloatingPoint(FloatingPointPrecision.DOUBLE);
      case STRING, JSON -> new ArrowType.Utf8();
      case DATE -> new ArrowType.Date(DateUnit.DAY);
      case TIMESTAMP -> new ArrowType.Timestamp(TimeUnit.MICROSECOND, "UTC");
      case BINARY -> new ArrowType.Binary();
    };
  }
}
