package io.vicinal.protocol.transaction;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Staging;
import io.vicinal.api.WriterClaim;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@link Staging#commit}.
 *
 * @param mode append, if absent
 * @param properties none, if absent; older nodes refuse the key
 */
public record CommitRequest(
    String collection,
    String writer,
    Long epoch,
    Long number,
    List<UUID> parts,
    @Nullable CommitMode mode,
    @Nullable Map<String, String> properties) {

  /**
   * Begins the id of a writer that deletes what a condition of its own has matched. Its commits are
   * audited as deletes by filter; to older nodes it is a writer like any other.
   */
  public static final String DELETING_WRITER = "delete-where-";

  /** Refuses a request that lacks any but mode and properties. */
  public CommitRequest {
    collection = Required.present(collection, "collection");
    writer = Required.present(writer, "writer");
    epoch = Required.present(epoch, "epoch");
    number = Required.present(number, "number");
    parts = Required.elements(parts, "parts");
  }

  /** The claim by which it is made. */
  public WriterClaim toClaim() {
    return new WriterClaim(writer, epoch);
  }

  /** The mode that is meant. */
  public CommitMode toMode() {
    return mode == null ? CommitMode.APPEND : mode;
  }

  /** The properties that are meant. */
  public Map<String, String> toProperties() {
    return properties == null ? Map.of() : properties;
  }
}
