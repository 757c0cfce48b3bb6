/**
 * Maps the fields of a row to a record's id and columns, and handles unknown fields, absent columns
 * and delete flags. Internal.
 */
@NullMarked
package io.vicinal.formats.mapping;

import org.jspecify.annotations.NullMarked;
