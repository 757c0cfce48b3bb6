package io.vicinal.core.attribute;

import java.util.List;
import java.util.function.Function;

/**
 * Gives {@link AttributeFormat} the attributes of one segment.
 *
 * @param rows the number of rows
 * @param fields those to write; for a file that is opened, those that it may have. None has a path
 * @param keys begins to read the keys of one of these
 */
public record AttributeColumns(
    int rows, List<IndexedField> fields, Function<IndexedField, RowKeys> keys) {
  /** What sorting a key takes beside its own bytes. */
  public static final int SORTING_BYTES = KeySorter.ENTRY_BYTES;
}
