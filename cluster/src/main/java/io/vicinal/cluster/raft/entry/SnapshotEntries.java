package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.SnapshotProperties;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The entries of the log of a shard that keep and delete snapshots, so that every replica has the
 * same ones, of the same position. Their part is a JSON object.
 */
public final class SnapshotEntries {
  private static final String POSITION = "position";
  private static final String NAME = "name";
  private static final String SCHEMA_ID = "schemaId";
  private static final String CREATED_AT = "createdAt";
  private static final String EXPIRES_AT = "expiresAt";

  private SnapshotEntries() {}

  /**
   * An entry that keeps the records of its position.
   *
   * @param wanted the counts of which do not matter
   */
  public static LogEntry keep(Snapshot wanted) {
    return keeping(wanted, Feature.CLUSTERS, json(wanted));
  }

  /**
   * An entry that keeps a snapshot, if the shard's last change has the snapshot's sequence number.
   */
  public static LogEntry keepAt(Snapshot wanted) {
    ObjectNode json = json(wanted).put(POSITION, wanted.sequenceNumber());
    return keeping(wanted, Feature.CONSISTENT_SNAPSHOTS, json);
  }

  private static LogEntry keeping(Snapshot wanted, Feature oldest, ObjectNode json) {
    Feature feature = oldest;
    if (wanted.schemaId() > 0) {
      json.put(SCHEMA_ID, wanted.schemaId());
      feature = Feature.SCHEMA_IDS;
    }
    if (wanted.properties().isPresent()) {
      SnapshotProperties.write(wanted, json);
      feature = Feature.SNAPSHOT_PROPERTIES;
    }
    return JsonPart.entry(feature, EntryType.KEEP_SNAPSHOT, json);
  }

  /** Where the shard must be for an entry to keep a snapshot; empty if anywhere. */
  public static OptionalLong position(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return json.node().has(POSITION)
        ? OptionalLong.of(json.number(POSITION))
        : OptionalLong.empty();
  }

  private static ObjectNode json(Snapshot wanted) {
    ObjectNode json = JsonPart.create();
    json.put(NAME, wanted.name());
    json.put(CREATED_AT, wanted.createdAt().toEpochMilli());
    wanted.expiresAt().ifPresent(moment -> json.put(EXPIRES_AT, moment.toEpochMilli()));
    return json;
  }

  /**
   * An entry that deletes a snapshot, and no other that has its name; any if it was made at {@link
   * Instant#EPOCH}.
   */
  public static LogEntry forget(Snapshot snapshot) {
    ObjectNode json = JsonPart.create();
    json.put(NAME, snapshot.name());
    json.put(CREATED_AT, snapshot.createdAt().toEpochMilli());
    return JsonPart.entry(Feature.CLUSTERS, EntryType.FORGET_SNAPSHOT, json);
  }

  /** What an entry of either type keeps or deletes, with counts of 0. */
  public static Snapshot named(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    Optional<Instant> expiresAt =
        json.node().has(EXPIRES_AT)
            ? Optional.of(Instant.ofEpochMilli(json.number(EXPIRES_AT)))
            : Optional.empty();
    try {
      return new Snapshot(
          json.text(NAME),
          Instant.ofEpochMilli(json.number(CREATED_AT)),
          expiresAt,
          0,
          0,
          Math.toIntExact(json.numberOr(SCHEMA_ID, 0)),
          SnapshotProperties.read(json));
    } catch (VicinalException e) {
      throw new DamagedFileException(location, 0, "a snapshot", "" + e.getMessage());
    }
  }

  /**
   * What became of an entry, as its result: nothing when there was nothing to do, as there is
   * another snapshot of that name, or none; otherwise two int64, little-endian, the records and the
   * sequence number of the snapshot that was made, or zeros.
   */
  public static ByteBuffer result(Optional<Snapshot> done) {
    return done.map(snapshot ->
            ByteBuffer.allocate(2 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(snapshot.records())
                .putLong(snapshot.sequenceNumber())
                .flip())
        .orElseGet(() -> ByteBuffer.allocate(0));
  }

  /** Whether an entry did what it says, by its result. */
  public static boolean isDone(ByteBuffer result) {
    return result.hasRemaining() && !isNameTaken(result);
  }

  /**
   * The result of {@link #keepAt} where a snapshot of another moment has the name: one byte. The
   * entry must be followed by {@link #forget}, since a replica that applies it again after the
   * other snapshot was deleted keeps this one.
   */
  public static ByteBuffer nameTaken() {
    return ByteBuffer.allocate(1);
  }

  /** Whether a result is that of {@link #nameTaken}. */
  public static boolean isNameTaken(ByteBuffer result) {
    return result.equals(nameTaken());
  }

  /** A snapshot with the counts of a result. */
  public static Snapshot counted(Snapshot wanted, ByteBuffer result) {
    ByteBuffer counts = result.slice().order(ByteOrder.LITTLE_ENDIAN);
    return wanted.withCounts(counts.getLong(), counts.getLong());
  }
}
