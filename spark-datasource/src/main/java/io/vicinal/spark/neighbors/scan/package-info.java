/**
 * Finds neighbors among the rows of a join's target side, without a stored index. Not for users.
 */
@NullMarked
package io.vicinal.spark.neighbors.scan;

import org.jspecify.annotations.NullMarked;
