package io.vicinal.cluster.shard;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;

/** A shard on this node, which answers the reads of other nodes. Thread safe. */
public interface ServedShard extends ShardAccess {
  /** A schema that another node has named. This one waits a while if it has not heard of it. */
  SchemaVersion schema(SchemaRef ref);
}
