/** Where a collection is, the options that say so, and the connections of a JVM. Not for users. */
@NullMarked
package io.vicinal.spark.connection;

import org.jspecify.annotations.NullMarked;
