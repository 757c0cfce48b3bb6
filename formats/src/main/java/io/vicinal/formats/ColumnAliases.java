package io.vicinal.formats;

import java.util.List;
import java.util.Map;

/** Tells a decoder the other names that the columns of its schema have had, or have got since. */
public interface ColumnAliases {
  /** Those of columns that were never renamed. */
  ColumnAliases NONE = Map::of;

  /**
   * The decoder's name for each other name. It may change between messages.
   *
   * @return by the path of a struct in the decoder's schema, which is empty for columns
   */
  Map<List<String>, Map<String, String>> byParent();

  /** Is shown a row, or a struct in it, that has unknown fields. */
  default void unknownAmong(Map<?, ?> fields) {}
}
