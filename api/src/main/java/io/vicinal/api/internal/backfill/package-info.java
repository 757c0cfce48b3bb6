/** What the backfills of nodes and of Spark's executors share. */
@NullMarked
package io.vicinal.api.internal.backfill;

import org.jspecify.annotations.NullMarked;
