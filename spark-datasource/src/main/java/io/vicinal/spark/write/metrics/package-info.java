/** Counts what a write does, for Spark's user interface. Not for users. */
@NullMarked
package io.vicinal.spark.write.metrics;

import org.jspecify.annotations.NullMarked;
