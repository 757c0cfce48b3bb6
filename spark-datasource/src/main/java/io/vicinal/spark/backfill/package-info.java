/** The backfill of a vector field on executors. */
@NullMarked
package io.vicinal.spark.backfill;

import org.jspecify.annotations.NullMarked;
