/** Runs the write jobs that index directories and syncs start themselves. Not for users. */
@NullMarked
package io.vicinal.spark.write.job;

import org.jspecify.annotations.NullMarked;
