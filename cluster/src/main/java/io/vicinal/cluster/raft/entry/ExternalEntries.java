package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.catalog.SpecJson;
import java.util.UUID;

/** The entries of the log of the metadata for federations and attached directories. */
public final class ExternalEntries {
  private ExternalEntries() {}

  /** An entry that creates one. */
  public static LogEntry create(ExternalEntry external) {
    ObjectNode json = JsonPart.create();
    external.write(json);
    Feature feature =
        external instanceof FederationEntry federation
            ? feature(federation.spec())
            : feature((AttachmentEntry) external);
    return JsonPart.entry(feature, EntryType.CREATE_EXTERNAL, json);
  }

  private static Feature feature(AttachmentEntry attached) {
    return AttachmentEntry.sharedCollection(attached.location()).isPresent()
        ? Feature.SHARED_SEGMENTS
        : Feature.ATTACHMENTS;
  }

  private static Feature feature(CollectionSpec spec) {
    if (SpecJson.needsIndexTypes(spec.schema())) {
      return Feature.INDEX_TYPES;
    }
    return SpecJson.version(spec) >= SpecJson.WITH_TABLES ? Feature.TABLES : Feature.FEDERATIONS;
  }

  /** An entry that drops one, and never a later one of its name. */
  public static LogEntry drop(UUID external) {
    return JsonPart.entry(
        Feature.FEDERATIONS,
        EntryType.DROP_EXTERNAL,
        JsonPart.create().put("uuid", external.toString()));
  }

  /** What an entry of type {@link EntryType#CREATE_EXTERNAL} creates. */
  public static ExternalEntry created(LogEntry entry, String location) {
    return ExternalEntry.read(JsonPart.decode(entry, location));
  }

  /** What an entry of type {@link EntryType#DROP_EXTERNAL} drops. */
  public static UUID dropped(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).uuid("uuid");
  }
}
