package io.vicinal.formats.encoding;

import io.vicinal.api.Printable;
import io.vicinal.formats.value.PlainValues;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of nullable columns that have a default. Unless they are told otherwise, Kafka Connect's
 * converters and Debezium's flattening send the default for a null. A message does not show whether
 * they did; its schema shows whether they could.
 */
public final class ColumnDefaults {
  private static final Logger logger = LoggerFactory.getLogger(ColumnDefaults.class);
  private static final String ROW = "after";
  private static final int SHOWN_COLUMNS = 20;

  private boolean sawWrapper;

  /** Looks at a writer's schema. */
  static void check(Schema schema) {
    warn(of(schema), "ignore.default.for.nullables=true on its AvroConverter");
  }

  /** Looks at the schema in the wrapper of a message in JSON, if that is the first. */
  public void checkWrapper(@Nullable Object schema) {
    if (!sawWrapper) {
      sawWrapper = true;
      warn(ofWrapper(schema), "replace.null.with.default=false on its JsonConverter");
    }
  }

  static List<String> of(Schema schema) {
    return record(schema)
        .map(outer -> outer.getField(ROW))
        .flatMap(row -> record(row.schema()))
        .or(() -> record(schema))
        .stream()
        .flatMap(row -> row.getFields().stream())
        .filter(column -> column.schema().isUnion() && column.schema().isNullable())
        .filter(column -> column.schema().getTypes().get(0).propsContainsKey("connect.default"))
        .map(Schema.Field::name)
        .toList();
  }

  private static Optional<Schema> record(Schema schema) {
    List<Schema> branches = schema.isUnion() ? schema.getTypes() : List.of(schema);
    return branches.stream().filter(each -> each.getType() == Schema.Type.RECORD).findFirst();
  }

  static List<String> ofWrapper(@Nullable Object schema) {
    List<Map<?, ?>> outer = fields(schema);
    return outer.stream()
        .filter(field -> ROW.equals(field.get("field")) && field.containsKey("fields"))
        .findFirst()
        .map(ColumnDefaults::fields)
        .orElse(outer)
        .stream()
        .filter(column -> Objects.equals(column.get("optional"), true))
        .filter(column -> column.get("default") != null)
        .map(column -> String.valueOf(column.get("field")))
        .toList();
  }

  private static List<Map<?, ?>> fields(@Nullable Object struct) {
    List<?> fields =
        struct instanceof Map<?, ?> map ? PlainValues.elements(map.get("fields")) : null;
    return fields == null
        ? List.of()
        : fields.stream()
            .filter(Map.class::isInstance)
            .<Map<?, ?>>map(each -> (Map<?, ?>) each)
            .toList();
  }

  private static void warn(List<String> columns, String setting) {
    if (!columns.isEmpty()) {
      logger.warn(
          "the nullable columns {} have defaults, which come in place of their nulls unless the"
              + " producer has {}, and replace.null.with.default=false on any transformation that"
              + " flattens",
          Printable.of(columns.stream().limit(SHOWN_COLUMNS).toList().toString()),
          setting);
    }
  }
}
