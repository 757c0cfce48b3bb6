package io.vicinal.protocol.transaction;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.VectorCollection;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes the last transaction of a writer.
 *
 * @param number 0 if there is none
 * @param committedAt as ISO 8601 writes it; absent if an older release logged the transaction
 * @param properties absent while some node is too old to keep any
 * @param raisesPropertyLimit true if the nodes double the room for properties when it is needed
 */
public record LastCommitResponse(
    String writer,
    long number,
    @Nullable String committedAt,
    @Nullable Map<String, String> properties,
    @Nullable Boolean raisesPropertyLimit) {
  /** Asks a collection. */
  public static LastCommitResponse of(VectorCollection collection, String writer) {
    CommitSummary last = collection.lastCommit(writer);
    return new LastCommitResponse(
        writer,
        last.number(),
        last.time().map(Instant::toString).orElse(null),
        last.time().isPresent() || collection.keepsCommitProperties() ? last.properties() : null,
        null);
  }

  /** The same from nodes that double the room for properties. */
  public LastCommitResponse raisingPropertyLimit() {
    return new LastCommitResponse(writer, number, committedAt, properties, true);
  }

  /** The same in the types of the API. */
  public CommitSummary toSummary() {
    return new CommitSummary(
        number,
        Optional.ofNullable(committedAt).map(Instant::parse),
        properties == null ? Map.of() : properties);
  }
}
