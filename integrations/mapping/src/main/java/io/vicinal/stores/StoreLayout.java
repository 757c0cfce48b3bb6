package io.vicinal.stores;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import java.util.List;
import java.util.Optional;

/**
 * Names a store's collection, and the columns that are not metadata.
 *
 * @param vectorColumn needed if the collection has several
 * @param metric of a new collection, by default cosine; an existing collection must agree
 */
public record StoreLayout(
    String collection, String textColumn, Optional<String> vectorColumn, Optional<Metric> metric) {
  /** The default name of the text column. */
  public static final String TEXT = "text";

  /** The column for the metadata keys that have no column of their own. */
  static final String METADATA = "metadata";

  private static final String EMBEDDING = "embedding";

  /** The collection that the first write creates. */
  CollectionSpec spec(int dimension) {
    return CollectionSpec.of(
        collection,
        CollectionSchema.ofTable(
            List.of(
                new Attribute(CollectionSchema.ID, ScalarType.STRING),
                VectorField.of(
                    vectorColumn.orElse(EMBEDDING), dimension, metric.orElse(Metric.COSINE)),
                new Attribute(textColumn, ScalarType.STRING),
                new Attribute(METADATA, ScalarType.JSON)),
            List.of(CollectionSchema.ID)));
  }
}
