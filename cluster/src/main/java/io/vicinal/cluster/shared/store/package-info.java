/** Reads and writes the objects of shared segments, and joins a node's disk to their store. */
@NullMarked
package io.vicinal.cluster.shared.store;

import org.jspecify.annotations.NullMarked;
