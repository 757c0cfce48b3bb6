package io.vicinal.core.segment;

import io.vicinal.api.IdType;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.Rows;
import java.util.function.IntPredicate;

/**
 * Gives the index of keys the ids of one segment.
 *
 * @param type of the ids
 * @param rows which stay alive while they are read
 * @param exists which rows get a key when the index is written: those that are not deleted
 */
public record KeyColumn(IdType type, Rows rows, IntPredicate exists) {
  /** The {@linkplain Keys key} of a row's id. */
  public long key(int row) {
    return rows.key(row);
  }
}
