package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.formats.debezium.DebeziumHeaders;
import io.vicinal.formats.debezium.DoubtfulNulls;
import io.vicinal.formats.debezium.MongoEvents;
import io.vicinal.formats.mapping.AbsentColumns.Shape;
import io.vicinal.formats.mapping.FieldMapping;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.mapping.UnavailableValue;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Debezium's events, {@code {before, after, op, source}}, as changes. */
final class DebeziumEnvelopes {
  private final RecordIds ids;
  private final FieldMapping mapping;
  private final WriteMode mode;
  private final Remedy orFlatFormat;
  private final DoubtfulNulls nulls;
  private final MongoEvents mongo;
  private final ReplicaIdentities identities;
  private final TombstoneKeys tombstones;

  DebeziumEnvelopes(
      FormatOptions options,
      CollectionSchema schema,
      RecordIds ids,
      FieldMapping mapping,
      Ambiguities ambiguities,
      KeyEvidence evidence) {
    this.identities = new ReplicaIdentities(evidence);
    this.tombstones = new TombstoneKeys(evidence);
    this.ids = ids;
    this.mapping = mapping;
    this.mode = options.writeMode;
    ValueFormat flat = options.format.isConfluent() ? ValueFormat.AVRO_CONFLUENT : ValueFormat.JSON;
    this.orFlatFormat = Remedy.of(", or %s if it is a row", Remedy.set(FormatOptions.FORMAT, flat));
    this.nulls = new DoubtfulNulls(options, schema, mapping, ambiguities);
    this.mongo = new MongoEvents(options, ids, mapping);
  }

  @Nullable Object keyOfTombstone(@Nullable Object key, Message origin, DebeziumHeaders headers) {
    return tombstones.read(key, origin, headers);
  }

  /** See {@link TombstoneKeys#isAmbiguous}. */
  boolean isAmbiguous(@Nullable Object key, Message origin, DebeziumHeaders headers) {
    return tombstones.isAmbiguous(key, origin, headers);
  }

  Mutation change(
      @Nullable Object key, Map<?, ?> envelope, Message origin, DebeziumHeaders headers) {
    Map<?, ?> source = envelope.get("source") instanceof Map<?, ?> fields ? fields : Map.of();
    if (DebeziumHeaders.MONGODB.equals(source.get("connector"))
        || envelope.containsKey("updateDescription")) {
      tombstones.noteDocument(key, origin);
      return mongo.change(key, envelope);
    }
    tombstones.noteRow(key, origin);
    Object op = envelope.get("op");
    Map<?, ?> before =
        envelope.get("before") instanceof Map<?, ?> row ? mapping.flatten(row) : Map.of();
    return switch (String.valueOf(op)) {
      case "c", "r" -> {
        Map<?, ?> row = after(envelope);
        if (headers.keyChange()
            && isPostgres(source)
            && nulls.mayRefuse()
            && !identities.wasFull(source)) {
          nulls.refuseIn(row);
        }
        yield insert(key, row);
      }
      case "u" -> {
        if (isPostgres(source) && nulls.mayRefuse()) {
          identities.noteUpdate(source, !before.isEmpty());
        }
        yield update(key, before, after(envelope));
      }
      case "d" -> mapping.delete(ids.ofKey(key, key == null ? before : Map.of()).id(), before);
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
    RecordIds.Found found = ids.ofKey(key, row);
    List<?> lacking = mapping.unavailable(row);
    if (!lacking.isEmpty()) {
      throw UnavailableValue.inNewRow(found.id(), lacking);
    }
    return mapping.change(found, row, mode, Shape.ROW);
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
        ? mapping.change(id, row, mode, Shape.ROW)
        : mapping.patchWithout(lacking, id, row);
  }

  private static boolean isPostgres(Map<?, ?> source) {
    return source.get("connector") == null
        || DebeziumHeaders.POSTGRESQL.equals(source.get("connector"));
  }

  private Map<?, ?> after(Map<?, ?> envelope) {
    return mapping.flatten(PlainValues.fields("field 'after'", envelope.get("after")), mode);
  }
}
