/** Sends or stages the rows of batch and streaming writes, and commits them. Not for users. */
@NullMarked
package io.vicinal.spark.write;

import org.jspecify.annotations.NullMarked;
