package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StoredJson;
import java.util.Optional;
import java.util.UUID;

/**
 * Defines a collection that serves an index directory. Its schema is that of the directory.
 *
 * @param location as in {@code s3://bucket/path}, with neither an endpoint nor a secret, or {@code
 *     shared:NAME} for the versions of a shared collection in the node's store
 */
public record AttachmentEntry(UUID uuid, String name, String location) implements ExternalEntry {
  static final String LOCATION = "location";

  private static final String SHARED = "shared:";

  /** The shared collection whose versions a location names; empty for any other directory. */
  public static Optional<String> sharedCollection(String location) {
    return Optional.of(location)
        .filter(text -> text.startsWith(SHARED))
        .map(text -> text.substring(SHARED.length()));
  }

  /** Whether it serves the versions of the shared collection of its own name. */
  public boolean isStandby() {
    return location.equals(SHARED + name);
  }

  @Override
  public void write(ObjectNode json) {
    json.put("uuid", uuid.toString()).put("name", name).put(LOCATION, location);
  }

  static AttachmentEntry read(StoredJson json) {
    return new AttachmentEntry(json.uuid("uuid"), json.text("name"), json.text(LOCATION));
  }

  /** The error for whatever needs a collection with shards of its own. */
  public VicinalException readOnly() {
    if (location.startsWith(SHARED)) {
      return new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("collection '%s' is attached from %s: it is read-only, and has no snapshots, aliases or"
                  + " shards of its own. Use the cluster that publishes its versions, or promote"
                  + " the collection if that cluster is lost")
              .formatted(name, location));
    }
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("collection '%s' is attached from %s: it is read-only, and has no snapshots, aliases or"
                + " shards of its own. Write a new version of the directory with Spark, or load"
                + " it into a collection. To rename it, drop it and attach it again")
            .formatted(name, location));
  }
}
