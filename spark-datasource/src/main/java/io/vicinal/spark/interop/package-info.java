/** Java's lists and functions as Scala's, which Spark's plans are made of. Not for users. */
@NullMarked
package io.vicinal.spark.interop;

import org.jspecify.annotations.NullMarked;
