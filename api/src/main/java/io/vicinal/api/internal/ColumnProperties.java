package io.vicinal.api.internal;

import io.vicinal.api.EmbeddingModel;
import java.util.ArrayList;
import java.util.List;

/** Knows the properties of a table that belong to one column, and go where it goes. */
public final class ColumnProperties {
  private ColumnProperties() {}

  /** Those of its embedding model and its text index, in the same order for every column. */
  public static List<String> names(String column) {
    List<String> names = new ArrayList<>(TextProperties.names(column));
    names.add(EmbeddingModel.property(column));
    return names;
  }
}
