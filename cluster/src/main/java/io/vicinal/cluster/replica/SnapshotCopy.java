package io.vicinal.cluster.replica;

import io.vicinal.api.Snapshot;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A snapshot that another node is to copy, as nodes tell each other.
 *
 * @param inherited the snapshots that the copy is to have, too
 */
public record SnapshotCopy(SnapshotResponse snapshot, List<SnapshotResponse> inherited) {
  public static SnapshotCopy of(Snapshot snapshot, List<Snapshot> inherited) {
    return new SnapshotCopy(
        SnapshotResponse.of(snapshot), inherited.stream().map(SnapshotResponse::of).toList());
  }

  public List<Snapshot> toInherited() {
    return inherited.stream().map(SnapshotResponse::toSnapshot).toList();
  }

  /**
   * A shard of a collection that is about to be restored.
   *
   * @param files the UUID under which the collection is prepared
   * @param shard its number
   * @param copy what it begins with
   */
  public record Preparation(String files, int shard, SnapshotCopy copy) {}

  public static ByteBuffer encode(Record document) {
    return ByteBuffer.wrap(Json.write(document));
  }

  public static <T extends Record> T decode(ByteBuffer bytes, Class<T> type) {
    byte[] json = new byte[bytes.remaining()];
    bytes.duplicate().get(json);
    return Json.read(json, type, "what another node asks");
  }
}
