/**
 * What people want a k-NN join for, in one call each: {@link NearDuplicates}, {@link
 * EntityMatching}, {@link OutlierScores}, {@link KnnGraph} and {@link RecallAudit}. A {@link
 * Neighborhood} tells each of them which rows are the neighbours of a row.
 *
 * <p>A column of ids has another value in each row, and no null, which a scan checks during the
 * call; a column of vectors has arrays of floats or of doubles, or MLlib's vectors. Errors are
 * those of {@link io.vicinal.spark.KnnJoin}.
 *
 * <p>What is needed more than once is computed during the call and kept as a checkpoint: in the
 * checkpoint directory of the Spark context if it has one, and otherwise by the executors, where
 * the loss of one fails the job.
 */
@NullMarked
package io.vicinal.spark.applications;

import org.jspecify.annotations.NullMarked;
