/** Snapshots of several shards, and of several collections, at one consistent point: a cut. */
@NullMarked
package io.vicinal.cluster.cut;

import org.jspecify.annotations.NullMarked;
