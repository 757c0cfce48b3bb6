package io.vicinal.cluster.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.catalog.FederationEntry;
import java.util.List;
import java.util.UUID;

/** The entries of the log of the metadata that say which federations there are. */
public final class FederationEntries {
  private FederationEntries() {}

  /** An entry that creates a federation. */
  public static LogEntry create(FederationEntry federation) {
    ObjectNode json = JsonPart.create();
    federation.write(json);
    return entry(EntryType.CREATE_FEDERATION, json);
  }

  /** An entry that drops a federation, and never a later one of its name. */
  public static LogEntry drop(UUID federation) {
    return entry(EntryType.DROP_FEDERATION, JsonPart.create().put("uuid", federation.toString()));
  }

  /** What an entry of type {@link EntryType#CREATE_FEDERATION} creates. */
  public static FederationEntry created(LogEntry entry, String location) {
    return FederationEntry.read(JsonPart.decode(entry, location));
  }

  /** What an entry of type {@link EntryType#DROP_FEDERATION} drops. */
  public static UUID dropped(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).uuid("uuid");
  }

  private static LogEntry entry(EntryType type, ObjectNode json) {
    return new LogEntry(EntryDescriptor.WITH_FEDERATIONS, type, List.of(JsonPart.encode(json)));
  }
}
