/** Collections as tables: their properties, metadata tables and procedures. Not for users. */
@NullMarked
package io.vicinal.spark.table;

import org.jspecify.annotations.NullMarked;
