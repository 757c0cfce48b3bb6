/** How a shard stands still for a split, and how its users find the shards that follow it. */
@NullMarked
package io.vicinal.cluster.split;

import org.jspecify.annotations.NullMarked;
