package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes the versions of a schema, beside the fields of {@link SpecJson}. {@code
 * docs/format/catalog.md} describes them.
 */
public final class SchemaJson {
  private static final String SCHEMAS = "schemas";

  private SchemaJson() {}

  /** Writes a collection outside the catalog: its format version, its spec and its history. */
  public static void writeCollection(CollectionSpec spec, SchemaHistory history, ObjectNode json) {
    json.put(
        "formatVersion", history.hasEvolved() ? SpecJson.WITH_HISTORY : SpecJson.version(spec));
    SpecJson.write(spec, json);
    write(history, json);
  }

  /** Adds a collection's history to the JSON object of its specification, if it has evolved. */
  public static void write(SchemaHistory history, ObjectNode spec) {
    if (history.hasEvolved()) {
      ArrayNode versions = spec.putArray(SCHEMAS);
      history.versions().forEach(version -> write(version, versions.addObject()));
    }
  }

  /**
   * The inverse of {@link #write(SchemaHistory, ObjectNode)}.
   *
   * @param current the schema of the specification
   * @throws IllegalArgumentException if it is no history that ends with that schema
   */
  public static SchemaHistory read(JsonNode spec, CollectionSchema current) {
    if (!spec.has(SCHEMAS)) {
      return SchemaHistory.of(current);
    }
    List<SchemaVersion> versions = new ArrayList<>();
    spec.path(SCHEMAS).forEach(version -> versions.add(readVersion(version)));
    SchemaHistory history = new SchemaHistory(versions);
    if (!history.current().schema().equals(current)) {
      throw new IllegalArgumentException("the last of the schemas is not the collection's");
    }
    return history;
  }

  /** Adds one version to a JSON object. */
  public static void write(SchemaVersion version, ObjectNode json) {
    json.put("schemaId", version.id()).put("origin", version.origin().name());
    SpecJson.write(version.schema(), json);
    ArrayNode ids = json.put("lastColumnId", version.ids().last()).putArray("columnIds");
    version.ids().toList(version.schema()).forEach(ids::add);
  }

  /**
   * The inverse of {@link #write(SchemaVersion, ObjectNode)}.
   *
   * @throws IllegalArgumentException if it is no version
   */
  public static SchemaVersion readVersion(JsonNode json) {
    CollectionSchema schema = SpecJson.readSchema(json);
    List<Integer> ids = new ArrayList<>();
    json.path("columnIds").forEach(id -> ids.add(id.asInt()));
    return new SchemaVersion(
        SchemaRef.of(json.path("schemaId").asInt()),
        schema,
        ColumnIds.fromList(schema, ids, json.path("lastColumnId").asInt()),
        SchemaVersion.Origin.valueOf(json.path("origin").asText()));
  }
}
