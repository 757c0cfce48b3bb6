/** Flink's columns and rows as fields and records, and back. Not for use outside the connector. */
@NullMarked
package io.vicinal.flink.columns;

import org.jspecify.annotations.NullMarked;
