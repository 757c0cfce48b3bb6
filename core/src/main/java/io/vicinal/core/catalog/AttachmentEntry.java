package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StoredJson;
import java.util.UUID;

/**
 * Defines a collection that serves an index directory. Its schema is that of the directory.
 *
 * @param location as in {@code s3://bucket/path}, with neither an endpoint nor a secret
 */
public record AttachmentEntry(UUID uuid, String name, String location) implements ExternalEntry {
  static final String LOCATION = "location";

  @Override
  public void write(ObjectNode json) {
    json.put("uuid", uuid.toString()).put("name", name).put(LOCATION, location);
  }

  static AttachmentEntry read(StoredJson json) {
    return new AttachmentEntry(json.uuid("uuid"), json.text("name"), json.text(LOCATION));
  }

  /** The error for whatever needs a collection with shards of its own. */
  public VicinalException readOnly() {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("collection '%s' is attached from %s: it is read-only, and has no snapshots, aliases or"
                + " shards of its own. Write a new version of the directory with Spark, or load"
                + " it into a collection. To rename it, drop it and attach it again")
            .formatted(name, location));
  }
}
