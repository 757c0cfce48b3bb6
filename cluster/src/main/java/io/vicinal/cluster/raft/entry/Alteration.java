package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.SplitAlteration;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;

/**
 * Changes the schema of a collection, as a compare-and-set in the log of the metadata. Immutable.
 *
 * @param collection its number
 * @param from the version that it must have
 * @param to the next version, or the same one with other settings
 */
public record Alteration(long collection, SchemaVersion from, SchemaVersion to) {
  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create().put("id", collection);
    SchemaJson.write(from, json.putObject("from"));
    SchemaJson.write(to, json.putObject("to"));
    return JsonPart.entry(feature(), EntryType.ALTER_COLLECTION, json);
  }

  private Feature feature() {
    if (TextProperties.normalizes(to.schema())) {
      return Feature.TEXT_NORMALIZATION;
    }
    return EmbeddingSource.allIn(to.schema()).isEmpty()
        ? Feature.SCHEMA_IDS
        : Feature.EMBEDDING_SOURCES;
  }

  /** The inverse of {@link #entry}. */
  public static Alteration of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return new Alteration(
        json.number("id"), version(json.object("from")), version(json.object("to")));
  }

  static SchemaVersion version(StoredJson json) {
    try {
      return SchemaJson.readVersion(json.node());
    } catch (IllegalArgumentException | VicinalException e) {
      throw json.damaged("a schema", String.valueOf(e.getMessage()));
    }
  }

  /** Changes a catalog, if that is possible, in one step with the position of the entry. */
  public MetadataResult apply(Catalog catalog, LogPosition position) {
    CatalogEntry present = catalog.find(collection).orElse(null);
    if (present == null || present.isDropped()) {
      return MetadataResult.NO_COLLECTION;
    }
    if (!present.schemas().current().isIdenticalTo(from)
        || !present.splits().change().equals(SplitAlteration.NONE)) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    catalog.replace(present.with(present.schemas().with(to)), position);
    return MetadataResult.DONE;
  }
}
