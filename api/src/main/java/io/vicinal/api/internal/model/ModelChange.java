package io.vicinal.api.internal.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.util.List;
import java.util.Optional;

/**
 * Words the warning that a vector field no longer names its former model. Nothing records which
 * model made a vector, so the words must also be true of a change that undoes a mistake.
 */
public final class ModelChange {
  private ModelChange() {}

  /**
   * The warning after an alteration; empty if each field has kept its model, or there is no record.
   */
  public static Optional<String> warning(CollectionSchema before, VectorCollection altered) {
    return changedField(before, altered.schema())
        .filter(field -> !modelsInOrder(before).equals(modelsInOrder(altered.schema())))
        .filter(field -> mayHaveRecords(altered))
        .map(field ->
            Printable.of(
                ("Vector field '%s' of collection '%s' no longer names the model '%.200s'."
                        + " If that model made stored vectors, searches by text find wrong"
                        + " records. In that case set the property '%s' back, and run"
                        + " 'vicinal collections change-model'")
                    .formatted(
                        field,
                        altered.name(),
                        EmbeddingModel.nameIn(before, field).orElseThrow(),
                        EmbeddingModel.property(field))));
  }

  /** The first vector field that has named a model, and names another one or none. */
  public static Optional<String> changedField(CollectionSchema before, CollectionSchema after) {
    for (VectorField field : after.vectorFields()) {
      Optional<String> now = EmbeddingModel.nameIn(after, field.name());
      boolean changed =
          // Spark sets the properties of a field before it adds the field.
          before
              .findVectorField(field.name())
              .flatMap(any -> EmbeddingModel.nameIn(before, field.name()))
              .map(name -> new EmbeddingModel(name, field.dimension()))
              .filter(former -> now.filter(former::isNamed).isEmpty())
              .isPresent();
      if (changed) {
        return Optional.of(field.name());
      }
    }
    return Optional.empty();
  }

  /** Fields that swap their names keep their positions and their models. */
  private static List<Optional<String>> modelsInOrder(CollectionSchema schema) {
    return schema.vectorFields().stream()
        .map(field -> EmbeddingModel.nameIn(schema, field.name()))
        .toList();
  }

  /** The alteration is made, so a shard that is unavailable must not fail it. */
  private static boolean mayHaveRecords(VectorCollection collection) {
    try {
      return collection.statistics().records() > 0;
    } catch (VicinalException e) {
      return true;
    }
  }
}
