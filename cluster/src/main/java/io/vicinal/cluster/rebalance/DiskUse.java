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
 */
public record DiskUse(long free, Map<UUID, Long> shards) {

  private static final Logger logger = LoggerFactory.getLogger(DiskUse.class);

  private static final String FREE = "free";
  private static final String SHARDS = "shards";

  /** Copies the map. */
  public DiskUse {
    shards = Map.copyOf(shards);
  }

  /** That of this node. */
  public static DiskUse of(StorageDirectory directory, OpenCollections collections) {
    Map<UUID, Long> shards = new HashMap<>();
    for (LocalShard shard : collections.shards()) {
      try {
        shards.put(shard.group(), shard.engine().reader().statistics().bytes());
      } catch (VicinalException e) {
        logger.debug("a replica that is closed or damaged is no measure of a copy", e);
      }
    }
    return new DiskUse(directory.freeBytes(), shards);
  }

  public ByteBuffer encode() {
    ObjectNode json = ChecksummedJson.create().put(FREE, free);
    ObjectNode sizes = json.putObject(SHARDS);
    shards.forEach((group, bytes) -> sizes.put(group.toString(), bytes));
    return ChecksummedJson.encode(json);
  }

  static DiskUse decode(ByteBuffer bytes, String node) {
    String location = "the disk use of node '" + node + "'";
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    StoredJson sizes = json.object(SHARDS);
    Map<UUID, Long> shards = new HashMap<>();
    sizes
        .node()
        .fieldNames()
        .forEachRemaining(group -> shards.put(UUID.fromString(group), sizes.number(group)));
    return new DiskUse(json.number(FREE), shards);
  }
}
