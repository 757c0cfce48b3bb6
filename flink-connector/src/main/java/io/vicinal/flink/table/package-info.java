/** The connector {@code vicinal} of Flink SQL. */
@NullMarked
package io.vicinal.flink.table;

import org.jspecify.annotations.NullMarked;
