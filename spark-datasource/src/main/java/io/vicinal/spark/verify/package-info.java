/** Compares a collection or an index directory with a table or a query, and repairs it. */
@NullMarked
package io.vicinal.spark.verify;

import org.jspecify.annotations.NullMarked;
