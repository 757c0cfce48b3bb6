package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.io.StoredJson;
import java.util.Optional;

/**
 * An entry of the log of the metadata that says what an alias stands for. Immutable.
 *
 * @param alias its name
 * @param collection the name of its collection; empty to drop it
 */
public record AliasChange(String alias, Optional<String> collection) {
  private static final String ALIAS = "alias";
  private static final String COLLECTION = "collection";

  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create().put(ALIAS, alias);
    collection.ifPresent(name -> json.put(COLLECTION, name));
    return JsonPart.entry(Feature.ALIASES, EntryType.SET_ALIAS, json);
  }

  /** The inverse of {@link #entry}. */
  public static AliasChange of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return new AliasChange(json.text(ALIAS), json.findText(COLLECTION));
  }
}
