package io.vicinal.core.key;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.RecordId;

/**
 * Which records are on which shard. Fixed for ever: the files on disk depend on it.
 *
 * <p>A record is on shard {@code mix(key) mod shards}, unsigned. The key is that of {@link
 * ShardKeys}; {@code mix} is the finalizer of MurmurHash3 for 64 bits, without which consecutive
 * integers, or those of one stride, would come to few shards.
 */
public final class KeyShards {
  private KeyShards() {}

  /** The shard, from 0 to {@code shards − 1}, of a key. */
  public static int of(long key, int shards) {
    return (int) Long.remainderUnsigned(Keys.mix(key), shards);
  }

  /** The shard of an id in a collection; see {@link ShardKeys#key(RecordId)}. */
  public static int ofId(CollectionSpec spec, RecordId id) {
    return of(ShardKeys.of(spec.schema()).key(id), spec.shards());
  }

  /** Whether automatic splits, none or more, can have made one number of shards of another. */
  public static boolean canGrowTo(int declared, int present) {
    return declared > 0 && present % declared == 0 && Integer.bitCount(present / declared) == 1;
  }
}
