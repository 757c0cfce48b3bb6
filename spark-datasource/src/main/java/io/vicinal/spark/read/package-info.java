/** Scans of collections, and what of a query the store does itself. Not for users. */
@NullMarked
package io.vicinal.spark.read;

import org.jspecify.annotations.NullMarked;
