/**
 * Types and columns of a collection as Spark's, and Arrow's columns shown without a copy. Not for
 * users.
 */
@NullMarked
package io.vicinal.spark.columns;

import org.jspecify.annotations.NullMarked;
