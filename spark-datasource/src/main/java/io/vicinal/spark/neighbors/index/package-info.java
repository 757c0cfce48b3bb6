/** Searches the stored index of a collection or a directory for a join. Not for users. */
@NullMarked
package io.vicinal.spark.neighbors.index;

import org.jspecify.annotations.NullMarked;
