/** Shows collections as tables, with write rules, metadata tables and procedures. Not for users. */
@NullMarked
package io.vicinal.spark.table;

import org.jspecify.annotations.NullMarked;
