package io.vicinal.formats.convert;

import java.util.List;
import java.util.Map;

/** Supplies the other names of renamed columns and struct fields. */
public interface FieldAliases {
  /** The aliases of a schema in which nothing was renamed. */
  FieldAliases NONE = Map::of;

  /** Returns the decoder's name for each alias, by the path of the enclosing struct. */
  Map<List<String>, Map<String, String>> byParent();

  /** Receives a row or a struct that has unknown fields. */
  default void unknownAmong(Map<?, ?> fields) {}
}
