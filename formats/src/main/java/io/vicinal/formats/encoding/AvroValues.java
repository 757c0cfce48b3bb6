package io.vicinal.formats.encoding;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.LogicalValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Avro to plain values with the writer's schema alone. The collection takes the place of a
 * reader's schema, so fields may be added, removed, reordered and widened.
 */
public final class AvroValues {
  private final AvroBytes in;
  private int values;

  private AvroValues(AvroBytes in) {
    this.in = in;
  }

  /** A parser that takes every name that a registry does, such as a namespace with a hyphen. */
  public static Schema.Parser parser() {
    return new Schema.Parser(NameValidator.NO_VALIDATION);
  }

  /** The schema of a text, which may name the types that the parser has seen. */
  public static Schema schema(Schema.Parser parser, String text) {
    Schema schema;
    try {
      // Defaults are of no use to a reader of the writer's schema, and often wrong.
      schema = parser.setValidateDefaults(false).parse(text);
    } catch (RuntimeException e) {
      // The parser has errors of its own, but also lets those of the JDK through.
      throw Refusal.of("no Avro schema: " + e.getMessage());
    }
    ColumnDefaults.check(schema);
    return schema;
  }

  /** The one value that the remaining bytes hold. */
  public static @Nullable Object read(Schema schema, ByteBuffer bytes) {
    AvroBytes in = new AvroBytes(bytes);
    Object value = new AvroValues(in).value(schema, 0);
    in.end();
    return value;
  }

  private @Nullable Object value(Schema schema, int depth) {
    if (depth > PlainValues.MAX_DEPTH) {
      throw in.damaged("values too deep in each other", "at most " + PlainValues.MAX_DEPTH);
    }
    if (++values > PlainValues.MAX_VALUES) {
      throw in.damaged("too many values", "at most " + PlainValues.MAX_VALUES);
    }
    Object value =
        switch (schema.getType()) {
          case NULL -> null;
          case BOOLEAN -> in.truth();
          case INT -> in.int32();
          case LONG -> in.int64();
          case FLOAT -> in.float32();
          case DOUBLE -> in.float64();
          case STRING -> PlainValues.text(in.bytes());
          case BYTES -> in.bytes();
          case FIXED -> in.fixed(schema.getFixedSize());
          case ENUM -> schema.getEnumSymbols().get(in.index(schema.getEnumSymbols().size()));
          case UNION -> value(branch(schema), depth);
          case RECORD -> record(schema, depth + 1);
          case MAP -> map(schema.getValueType(), depth + 1);
          case ARRAY -> array(schema.getElementType(), depth + 1);
        };
    return value != null && schema.hasProps() ? logical(schema, value) : value;
  }

  private Schema branch(Schema schema) {
    return schema.isUnion() ? schema.getTypes().get(in.index(schema.getTypes().size())) : schema;
  }

  private Map<String, @Nullable Object> record(Schema schema, int depth) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Schema.Field field : schema.getFields()) {
      try {
        fields.put(field.name(), value(field.schema(), depth));
      } catch (VicinalException e) {
        throw depth <= 2 ? Refusal.at("field '" + field.name() + "'", e) : e;
      }
    }
    return fields;
  }

  private Map<String, @Nullable Object> map(Schema item, int depth) {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    for (int block = in.block(); block > 0; block = in.block()) {
      for (int i = 0; i < block; i++) {
        entries.put(PlainValues.text(in.bytes()), value(item, depth));
      }
    }
    return entries;
  }

  private Object array(Schema item, int depth) {
    int start = in.position();
    Object unboxed =
        mayBe(item, Schema.Type.FLOAT)
            ? floats(item)
            : mayBe(item, Schema.Type.DOUBLE) ? doubles(item) : null;
    if (unboxed != null) {
      return unboxed;
    }
    in.rewind(start);
    List<@Nullable Object> elements = new ArrayList<>();
    for (int block = in.block(); block > 0; block = in.block()) {
      for (int i = 0; i < block; i++) {
        elements.add(value(item, depth));
      }
    }
    return elements;
  }

  /** Flink, Spark and Debezium declare the elements of every array as nullable. */
  private static boolean mayBe(Schema item, Schema.Type type) {
    return item.isUnion() ? item.getIndexNamed(type.getName()) != null : item.getType() == type;
  }

  /** Null if an element is something else. */
  private float @Nullable [] floats(Schema item) {
    float[] floats = {};
    int size = 0;
    for (int block = in.block(); block > 0; block = in.block()) {
      if (size + block > floats.length) {
        floats = Arrays.copyOf(floats, Math.max(size + block, 2 * size));
      }
      if (!item.isUnion()) {
        in.float32s(floats, size, block);
        size += block;
        continue;
      }
      for (int i = 0; i < block; i++) {
        if (branch(item).getType() != Schema.Type.FLOAT) {
          return null;
        }
        floats[size++] = in.float32();
      }
    }
    return size == floats.length ? floats : Arrays.copyOf(floats, size);
  }

  /** Null if an element is something else. */
  private double @Nullable [] doubles(Schema item) {
    double[] doubles = {};
    int size = 0;
    for (int block = in.block(); block > 0; block = in.block()) {
      if (size + block > doubles.length) {
        doubles = Arrays.copyOf(doubles, Math.max(size + block, 2 * size));
      }
      for (int i = 0; i < block; i++) {
        if (branch(item).getType() != Schema.Type.DOUBLE) {
          return null;
        }
        doubles[size++] = in.float64();
      }
    }
    return size == doubles.length ? doubles : Arrays.copyOf(doubles, size);
  }

  private static Object logical(Schema schema, Object value) {
    if (value instanceof ByteBuffer bytes) {
      if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
        return LogicalValues.decimal(bytes, decimal.getScale());
      }
      if (LogicalTypes.uuid().equals(schema.getLogicalType())) {
        return new UUID(bytes.getLong(0), bytes.getLong(Long.BYTES));
      }
    }
    String logical = schema.getProp("logicalType");
    String name = logical != null ? logical : schema.getProp("connect.name");
    return name == null ? value : LogicalValues.convert(name, value);
  }
}
