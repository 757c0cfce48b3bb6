package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;

/**
 * Gives a collection another name, in the log of the metadata. Immutable.
 *
 * @param collection its number
 * @param from the name that it must have
 * @param to the new name
 */
public record Renaming(long collection, String from, String to) {
  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create().put("id", collection).put("from", from).put("to", to);
    return JsonPart.entry(Feature.SCHEMA_IDS, EntryType.RENAME_COLLECTION, json);
  }

  /** The inverse of {@link #entry}. */
  public static Renaming of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return new Renaming(json.number("id"), json.text("from"), json.text("to"));
  }

  /** Changes a catalog, if that is possible, in one step with the position of the entry. */
  public MetadataResult apply(Catalog catalog, LogPosition position) {
    CatalogEntry present = catalog.find(collection).orElse(null);
    if (present == null || !present.spec().name().equals(from)) {
      return MetadataResult.NO_COLLECTION;
    }
    if (catalog.hasName(to)) {
      return MetadataResult.NAME_TAKEN;
    }
    if (present.splits().pending().isPresent()) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    catalog.rename(present, to, position);
    return MetadataResult.DONE;
  }
}
