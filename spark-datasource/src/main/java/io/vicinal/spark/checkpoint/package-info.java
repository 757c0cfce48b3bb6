/** Keeps the embeddings of a sync until it commits, in files or in a hidden collection. */
@NullMarked
package io.vicinal.spark.checkpoint;

import org.jspecify.annotations.NullMarked;
