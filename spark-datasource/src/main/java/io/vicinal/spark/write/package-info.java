/** Writes of jobs and of streams: rows to batches and segments, and their commit. Not for users. */
@NullMarked
package io.vicinal.spark.write;

import org.jspecify.annotations.NullMarked;
