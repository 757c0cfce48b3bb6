/** Maps the columns and properties of CREATE, REPLACE and ALTER to a schema. Not for users. */
@NullMarked
package io.vicinal.spark.table.definition;

import org.jspecify.annotations.NullMarked;
