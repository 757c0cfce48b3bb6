/** Tests of the table connector. */
@NullMarked
package io.vicinal.flink.table;

import org.jspecify.annotations.NullMarked;
