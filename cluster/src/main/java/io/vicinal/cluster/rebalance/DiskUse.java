package io.vicinal.cluster.rebalance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node answers to {@link PeerRequest.Kind#DISK_USE}: a JSON document with {@code free}, and
 * in {@code shards} the bytes of each replica by its Raft group.
 *
 * @param free the bytes that the node can take before it refuses new records
 * @param led for each shard that the node leads, the bytes of its live records. Unlike the bytes on
 *     disk, these shrink at once in a split. Nodes before release 0.4.0 leave them out
 */
public record DiskUse(long free, Map<UUID, Long> shards, Map<UUID, Long> led) {

  private static final Logger logger = LoggerFactory.getLogger(DiskUse.class);

  private static final String FREE = "free";
  private static final String SHARDS = "shards";
  private static final String LED = "led";

  /** Copies the maps. */
  public DiskUse {
    shards = Map.copyOf(shards);
    led = Map.copyOf(led);
  }

  /** That of this node. */
  public static DiskUse of(StorageDirectory directory, OpenCollections collections) {
    Map<UUID, Long> shards = new HashMap<>();
    Map<UUID, Long> led = new HashMap<>();
    for (LocalShard shard : collections.shards()) {
      try {
        shards.put(shard.group(), shard.engine().reader().statistics().bytes());
        if (shard.isLeader()) {
          led.put(shard.group(), liveBytes(shard));
        }
      } catch (VicinalException e) {
        logger.debug("a replica that is closed or damaged is no measure of a copy", e);
      }
    }
    long spare = Math.max(0, directory.freeBytes() - collections.disk().requiredBytes());
    return new DiskUse(spare, shards, led);
  }

  private static long liveBytes(LocalShard shard) {
    return (long)
        shard.engine().reader().contents().segments().stream()
            .filter(segment -> segment.records() > 0)
            .mapToDouble(segment ->
                (double) segment.bytes()
                    * segment.records()
                    / (segment.records() + segment.deletedRows()))
            .sum();
  }

  public ByteBuffer encode() {
    ObjectNode json = ChecksummedJson.create().put(FREE, free);
    put(json.putObject(SHARDS), shards);
    put(json.putObject(LED), led);
    return ChecksummedJson.encode(json);
  }

  private static void put(ObjectNode target, Map<UUID, Long> sizes) {
    sizes.forEach((group, bytes) -> target.put(group.toString(), bytes));
  }

  static DiskUse decode(ByteBuffer bytes, String node) {
    String location = "the disk use of node '" + node + "'";
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    return new DiskUse(
        json.number(FREE),
        byGroup(json.object(SHARDS)),
        json.findObject(LED).map(DiskUse::byGroup).orElse(Map.of()));
  }

  private static Map<UUID, Long> byGroup(StoredJson sizes) {
    Map<UUID, Long> shards = new HashMap<>();
    sizes
        .node()
        .fieldNames()
        .forEachRemaining(group -> shards.put(UUID.fromString(group), sizes.number(group)));
    return shards;
  }
}
