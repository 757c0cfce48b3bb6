package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.catalog.SpecJson;
import java.util.List;
import java.util.UUID;

/** The entries of the log of the metadata that say which federations there are. */
public final class FederationEntries {
  private FederationEntries() {}

  /** An entry that creates a federation. */
  public static LogEntry create(FederationEntry federation) {
    ObjectNode json = JsonPart.create();
    federation.write(json);
    return entry(version(federation.spec()), EntryType.CREATE_FEDERATION, json);
  }

  private static int version(CollectionSpec spec) {
    if (SpecJson.namesIndexOrPrecision(spec.schema())) {
      return EntryHeader.WITH_INDEX_TYPES;
    }
    return SpecJson.version(spec) >= SpecJson.WITH_TABLES
        ? EntryHeader.WITH_TABLES
        : EntryDescriptor.WITH_FEDERATIONS;
  }

  /** An entry that drops a federation, and never a later one of its name. */
  public static LogEntry drop(UUID federation) {
    return entry(
        EntryDescriptor.WITH_FEDERATIONS,
        EntryType.DROP_FEDERATION,
        JsonPart.create().put("uuid", federation.toString()));
  }

  /** What an entry of type {@link EntryType#CREATE_FEDERATION} creates. */
  public static FederationEntry created(LogEntry entry, String location) {
    return FederationEntry.read(JsonPart.decode(entry, location));
  }

  /** What an entry of type {@link EntryType#DROP_FEDERATION} drops. */
  public static UUID dropped(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).uuid("uuid");
  }

  private static LogEntry entry(int version, EntryType type, ObjectNode json) {
    return new LogEntry(version, type, List.of(JsonPart.encode(json)));
  }
}
