/** The changes of a collection as a stream of micro-batches, and as one batch. Not for users. */
@NullMarked
package io.vicinal.spark.changes;

import org.jspecify.annotations.NullMarked;
