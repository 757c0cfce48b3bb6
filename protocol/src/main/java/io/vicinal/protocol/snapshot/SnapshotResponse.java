package io.vicinal.protocol.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot: {@code {"name": "monday", "createdAt": "2026-12-07T08:00:00Z", "records": 12}}.
 *
 * @param name its name in the collection
 * @param createdAt when it was made, as ISO 8601 writes it
 * @param expiresAt from when on it is gone; it stays until it is deleted if absent
 * @param records how many there are
 * @param sequenceNumber the last write that it contains
 * @param schemaId the schema that its collection had; 0 if absent
 * @param properties those that its collection had; absent if it has kept none, and for a client
 *     that may refuse the key
 */
public record SnapshotResponse(
    String name,
    String createdAt,
    @Nullable String expiresAt,
    Long records,
    Long sequenceNumber,
    @Nullable Integer schemaId,
    @Nullable Map<String, String> properties) {
  /** Refuses a response that lacks what every snapshot has. */
  public SnapshotResponse {
    name = Required.present(name, "name");
    createdAt = Required.present(createdAt, "createdAt");
    records = Required.present(records, "records");
    sequenceNumber = Required.present(sequenceNumber, "sequenceNumber");
  }

  /** The response that identifies a snapshot, without its properties. */
  public static SnapshotResponse of(Snapshot snapshot) {
    return withProperties(snapshot.withProperties(Optional.empty()));
  }

  /** The JSON form of a snapshot for a client, with the keys that its protocol has. */
  public static SnapshotResponse of(Snapshot snapshot, ProtocolVersion version) {
    return switch (version) {
      case FIRST -> of(snapshot).withoutSchemaId();
      case SCHEMA_IDS -> of(snapshot);
      case EXTENSIBLE -> withProperties(snapshot);
    };
  }

  /** The whole JSON form of a snapshot. */
  public static SnapshotResponse withProperties(Snapshot snapshot) {
    return new SnapshotResponse(
        snapshot.name(),
        snapshot.createdAt().toString(),
        snapshot.expiresAt().map(Instant::toString).orElse(null),
        snapshot.records(),
        snapshot.sequenceNumber(),
        snapshot.schemaId() == 0 ? null : snapshot.schemaId(),
        snapshot.properties().orElse(null));
  }

  /** The snapshot. */
  public Snapshot toSnapshot() {
    return new Snapshot(
        name,
        moment("createdAt", createdAt),
        Optional.ofNullable(expiresAt).map(text -> moment("expiresAt", text)),
        records,
        sequenceNumber,
        schemaId == null ? 0 : schemaId,
        Optional.ofNullable(properties));
  }

  private static Instant moment(String key, String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          key + " is '" + text + "'; expected a moment such as 2026-12-07T08:00:00Z",
          e);
    }
  }

  private SnapshotResponse withoutSchemaId() {
    return new SnapshotResponse(name, createdAt, expiresAt, records, sequenceNumber, null, null);
  }
}
