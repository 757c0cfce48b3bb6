package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.formats.FormatOptions.ValueFormat;
import io.vicinal.formats.FormatOptions.WriteMode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Debezium's events, {@code {before, after, op, source}}, as changes. */
final class DebeziumEnvelopes {
  private final RecordIds ids;
  private final FieldMapping mapping;
  private final WriteMode mode;
  private final Remedy orFlatFormat;
  private final DoubtfulNulls nulls;
  private final MongoEvents mongo;

  /** The tables whose updates have come with the row before: they log every value. */
  private final Set<String> fullTables = new HashSet<>();

  /** Whether the last event was MongoDB's; null before the first. */
  private @Nullable Boolean wasMongos;

  DebeziumEnvelopes(
      FormatOptions options,
      CollectionSchema schema,
      RecordIds ids,
      FieldMapping mapping,
      Ambiguities ambiguities) {
    this.ids = ids;
    this.mapping = mapping;
    this.mode = options.writeMode;
    ValueFormat flat = options.format.isConfluent() ? ValueFormat.AVRO_CONFLUENT : ValueFormat.JSON;
    this.orFlatFormat = Remedy.of(", or %s if it is a row", Remedy.set(FormatOptions.FORMAT, flat));
    this.nulls = new DoubtfulNulls(options, schema, ambiguities);
    this.mongo = new MongoEvents(options, ids, mapping);
  }

  /** A tombstone has no source, and MongoDB's has its id in JSON. */
  @Nullable Object keyOfTombstone(@Nullable Object key, DebeziumHeaders headers) {
    boolean isMongos =
        headers.connector() != null
            ? headers.connector().equals(DebeziumHeaders.MONGODB)
            : Objects.requireNonNullElseGet(wasMongos, () -> MongoEvents.looksLikeKey(key));
    return isMongos ? MongoEvents.key(key) : key;
  }

  Mutation change(@Nullable Object key, Map<?, ?> envelope, DebeziumHeaders headers) {
    Map<?, ?> source = envelope.get("source") instanceof Map<?, ?> fields ? fields : Map.of();
    wasMongos =
        DebeziumHeaders.MONGODB.equals(source.get("connector"))
            || envelope.containsKey("updateDescription");
    if (wasMongos) {
      return mongo.change(key, envelope);
    }
    Object op = envelope.get("op");
    Map<?, ?> before =
        envelope.get("before") instanceof Map<?, ?> row ? mapping.flatten(row) : Map.of();
    return switch (String.valueOf(op)) {
      case "c", "r" -> {
        Map<?, ?> row = after(envelope);
        if (headers.keyChange() && isPostgres(source) && !fullTables.contains(table(source))) {
          nulls.refuseIn(row);
        }
        yield insert(key, row);
      }
      case "u" -> {
        if (!before.isEmpty()) {
          fullTables.add(table(source));
        }
        yield update(key, before, after(envelope));
      }
      case "d" -> mapping.delete(ids.ofKey(key, key == null ? before : Map.of()).id(), before);
      case "t" ->
          throw Refusal.of(
              "the table was truncated, and the collection still has its rows; expected changes"
                  + " of single rows: empty the collection, and go on behind this message");
      default ->
          throw Refusal.at(
              "field 'op'",
              Refusal.of(
                  op,
                  Remedy.of("Debezium's c, r, u or d%s", op == null ? orFlatFormat : Remedy.NONE)));
    };
  }

  /** Lacks values if it is the second half of an update of the primary key. */
  private Mutation insert(@Nullable Object key, Map<?, ?> row) {
    List<?> lacking = mapping.unavailable(row);
    if (!lacking.isEmpty()) {
      throw UnavailableValue.inNewRow(lacking);
    }
    return mapping.change(ids.ofKey(key, row), row, mode);
  }

  /** What the event lacks did not change, so a patch of the rest is the whole update. */
  private Mutation update(@Nullable Object key, Map<?, ?> before, Map<?, ?> row) {
    RecordIds.Found id = ids.ofKey(key, row);
    if (key == null
        && before.get(id.field()) != null
        && !ids.ofKey(null, before).id().equals(id.id())) {
      throw Refusal.of(
          "an update of the id to "
              + id.id()
              + "; expected a delete and an insert, which Debezium sends for a table with a key");
    }
    if (before.isEmpty()) {
      nulls.refuseIn(row);
    }
    List<?> lacking = mapping.unavailable(row);
    return lacking.isEmpty()
        ? mapping.change(id, row, mode)
        : mapping.patchWithout(lacking, id, row);
  }

  private static boolean isPostgres(Map<?, ?> source) {
    return source.get("connector") == null
        || DebeziumHeaders.POSTGRESQL.equals(source.get("connector"));
  }

  private static String table(Map<?, ?> source) {
    return source.get("name") + "." + source.get("schema") + "." + source.get("table");
  }

  private Map<?, ?> after(Map<?, ?> envelope) {
    return mapping.flatten(PlainValues.fields("field 'after'", envelope.get("after")), mode);
  }
}
