package io.vicinal.cluster.placement;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Which records are on which shard, and which log a shard has. Fixed for ever: the files on disk
 * depend on it.
 *
 * <p>{@link KeyShards} has the function of the former.
 */
public final class Placement {
  private Placement() {}

  /** The shard, from 0 to {@code shards − 1}, of an id where there is no partition key. */
  public static int shard(RecordId id, int shards) {
    return KeyShards.of(Keys.of(id), shards);
  }

  /**
   * The group of a shard's log: the name-based UUID (version 3, of MD5) of the 16 bytes of the
   * collection's UUID and 4 of the number of the shard, big-endian.
   */
  public static UUID group(UUID collection, int shard) {
    ByteBuffer name = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES);
    name.putLong(collection.getMostSignificantBits());
    name.putLong(collection.getLeastSignificantBits());
    name.putInt(shard);
    return UUID.nameUUIDFromBytes(name.array());
  }

  /** The groups of the shards of collections whose logs a node keeps. */
  public static Set<UUID> groups(List<CatalogEntry> collections, String node) {
    Set<UUID> groups = new HashSet<>();
    for (CatalogEntry entry : collections) {
      for (int shard = 0; shard < entry.spec().shards(); shard++) {
        if (entry.keepsLog(node, shard)) {
          groups.add(group(entry.uuid(), shard));
        }
      }
    }
    return groups;
  }

  /** The groups of the shards of collections, whoever keeps their logs. */
  public static Set<UUID> allGroups(List<CatalogEntry> collections) {
    Set<UUID> groups = new HashSet<>();
    for (CatalogEntry entry : collections) {
      IntStream.range(0, entry.spec().shards()).forEach(i -> groups.add(group(entry.uuid(), i)));
    }
    return groups;
  }

  /** Whether the log of a shard is that of one of these collections, whoever keeps it. */
  public static boolean isOf(List<CatalogEntry> collections, UUID group) {
    return collections.stream().anyMatch(entry -> has(entry.layout(), group));
  }

  /** Whether it was, before a split. */
  public static boolean wasOf(List<CatalogEntry> collections, UUID group) {
    return collections.stream()
        .flatMap(entry -> entry.splits().former().stream())
        .anyMatch(layout -> has(layout, group));
  }

  private static boolean has(ShardLayout layout, UUID group) {
    return IntStream.range(0, layout.shards())
        .anyMatch(shard -> group(layout.uuid(), shard).equals(group));
  }

  /**
   * The shards that have the keys of one after a split.
   *
   * @param before how many there were
   * @param after how many there are, a multiple of that
   */
  public static List<Integer> children(int shard, int before, int after) {
    if (shard < 0 || shard >= before || after % before != 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "shard " + shard + " of " + before + "; expected one of " + after + ", or of a divisor");
    }
    return IntStream.iterate(shard, child -> child < after, child -> child + before)
        .boxed()
        .toList();
  }

  /**
   * The shards that may have keys of a part, where keys are divided into parts as into shards. A
   * number can leave both remainders only if these are the same modulo the greatest common divisor.
   */
  public static List<Integer> overlapping(int part, int parts, int shards) {
    int common = BigInteger.valueOf(parts).gcd(BigInteger.valueOf(shards)).intValue();
    return children(part % common, common, shards);
  }

  /** The index among the {@link #children} of the one that has a key. */
  public static int child(long key, int before, int after) {
    return KeyShards.of(key, after) / before;
  }
}
