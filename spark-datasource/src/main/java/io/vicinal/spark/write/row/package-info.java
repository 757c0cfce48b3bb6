/** Checks Spark's rows, copies them into batches, and handles invalid rows. Not for users. */
@NullMarked
package io.vicinal.spark.write.row;

import org.jspecify.annotations.NullMarked;
