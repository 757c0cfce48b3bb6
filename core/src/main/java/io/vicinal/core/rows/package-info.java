/**
 * Holds rows as Arrow columns, in memory or in the rows file of a segment. Rows are numbered from
 * 0, and are held in row groups that never change.
 */
@NullMarked
package io.vicinal.core.rows;

import org.jspecify.annotations.NullMarked;
