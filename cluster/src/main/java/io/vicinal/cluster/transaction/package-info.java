/** Transactions across shards, and reads that see them whole; see decision 0043. */
@NullMarked
package io.vicinal.cluster.transaction;

import org.jspecify.annotations.NullMarked;
