/**
 * Shared collections: the leader of each shard uploads its segments to an object store, and the
 * followers adopt them instead of building their own. See docs/decisions/0136.
 */
@NullMarked
package io.vicinal.cluster.shared;

import org.jspecify.annotations.NullMarked;
