package io.vicinal.protocol.transaction;

import io.vicinal.protocol.json.Durations;
import io.vicinal.protocol.json.Required;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Begins the upload of a segment to the store of a shared collection, or stages that segment.
 *
 * @param owner of the upload and of its segment, which are both staged parts
 * @param shard the number of the shard that owns all records of the segment
 * @param shards how many shards the writer takes the collection to have
 * @param keepFor for how long the new part stays staged at least
 * @param upload the part of the upload, to stage its segment; absent to begin
 */
public record UploadRequest(
    String collection,
    String owner,
    Integer shard,
    Integer shards,
    String keepFor,
    @Nullable UUID upload) {
  /** Refuses a request that lacks any of the first five. */
  public UploadRequest {
    collection = Required.present(collection, "collection");
    owner = Required.present(owner, "owner");
    shard = Required.present(shard, "shard");
    shards = Required.present(shards, "shards");
    keepFor = Required.present(keepFor, "keepFor");
  }

  /** The time that {@code keepFor} says. */
  public Duration duration() {
    return Durations.parse("keepFor", keepFor);
  }
}
