/**
 * What the tasks of a k-NN join do: a {@link io.vicinal.spark.neighbors.NeighborSource} finds the
 * neighbours of queries, in an index or by a scan, and these become rows. Not for users.
 */
@NullMarked
package io.vicinal.spark.neighbors;

import org.jspecify.annotations.NullMarked;
