package io.vicinal.protocol.transaction;

import io.vicinal.protocol.StageCommand;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An answer to a {@link StageCommand}'s stream: {@code {"batch": 0, "part": "…"}}.
 *
 * @param batch which one is answered, from 0; absent when the node only says that it is at work
 * @param part the receipt; absent before the end of a segment
 * @param addedRowBytes how much each row has grown by vector fields that the stream lacks
 * @param warning says that texts of the batch got no vector
 */
public record StageAcknowledgement(
    @Nullable Long batch,
    @Nullable UUID part,
    @Nullable Long addedRowBytes,
    @Nullable String warning) {
  /** Says that the node is at work. */
  public static final StageAcknowledgement HEARTBEAT =
      new StageAcknowledgement(null, null, null, null);
}
