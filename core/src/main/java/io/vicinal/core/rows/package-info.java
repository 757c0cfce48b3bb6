/**
 * Holds rows as Arrow columns, in memory or in the rows file of a segment. Rows are numbered from
 * 0, and are grouped in chunks that never change.
 */
@NullMarked
package io.vicinal.core.rows;

import org.jspecify.annotations.NullMarked;
