/** Uploads, adopts and evicts the segments of this node's replicas. */
@NullMarked
package io.vicinal.cluster.shared.replica;

import org.jspecify.annotations.NullMarked;
