package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Links the two vector fields of a change of model. It is kept in properties of the successor, so
 * it goes into snapshots, and one catalog entry switches it.
 *
 * @param former the field of the old model
 * @param successor the field of the new model
 * @param switched whether searches by text that name no field use the successor
 */
public record FieldSuccession(String former, String successor, boolean switched) {
  /** The value of {@link ColumnProperties#replaces} once the former field is dropped. */
  public static final String DROPPED = "";

  /** Those of which a collection has both fields. */
  public static List<FieldSuccession> allIn(CollectionSchema schema) {
    Map<String, String> properties = schema.layout().properties();
    List<FieldSuccession> all = new ArrayList<>();
    for (VectorField field : schema.vectorFields()) {
      String name = field.name();
      String former = properties.getOrDefault(ColumnProperties.replaces(name), name);
      if (!former.equals(name) && schema.findVectorField(former).isPresent()) {
        boolean switched = "true".equals(properties.get(ColumnProperties.switched(name)));
        all.add(new FieldSuccession(former, name, switched));
      }
    }
    return all;
  }

  /** The one in which a field takes part, on either side. */
  public static Optional<FieldSuccession> of(CollectionSchema schema, String field) {
    return allIn(schema).stream()
        .filter(each -> each.former.equals(field) || each.successor.equals(field))
        .findFirst();
  }

  /**
   * Whether a change of model has added a field. A caller's own vectors may be of the old model, so
   * they reach such a field only by its name.
   */
  public static boolean isSuccessor(Map<String, String> properties, String field) {
    return properties.containsKey(ColumnProperties.replaces(field));
  }

  /** Whether searches by text have left a field, and an undo would bring them back. */
  public static boolean isStandby(CollectionSchema schema, String field) {
    return allIn(schema).stream().anyMatch(each -> each.switched && each.former.equals(field));
  }

  /**
   * Whether a field has a strict source beside another model, which a tool with one model may have
   * instead.
   */
  public static boolean mayLeaveToNode(CollectionSchema schema, String field) {
    long models =
        SourceProperties.all(schema).stream().map(EmbeddingSource::model).distinct().count();
    return (models > 1 || of(schema, field).isPresent())
        && SourceProperties.read(schema, field).isPresent();
  }

  /** The one of the two fields that searches by text use. */
  public String active() {
    return switched ? successor : former;
  }

  /** The change that has searches by text use one of the two fields. */
  public SchemaChange switchTo(String field) {
    return new SchemaChange.SetProperty(
        ColumnProperties.switched(successor),
        field.equals(successor) ? Optional.of("true") : Optional.empty());
  }

  /**
   * Hands the roles of the former field, which is being dropped, to the successor.
   *
   * @param properties those of the schema, which are edited
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} before the switch
   */
  public void dropFormer(CollectionSchema schema, Map<String, String> properties) {
    if (!switched) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot drop column '%s': searches are not switched to '%s', which replaces it; finish"
                  + " the change with 'vicinal collections change-model', or drop '%2$s' first")
              .formatted(former, successor));
    }
    properties.put(ColumnProperties.replaces(successor), DROPPED);
    properties.remove(ColumnProperties.switched(successor));
    if (ChunkingProperties.textOf(schema, former).isPresent()) {
      properties.put(ChunkingProperties.VECTOR, successor);
    }
    if (former.equalsIgnoreCase(properties.get(ColumnProperties.SYNC_VECTOR))) {
      properties.put(ColumnProperties.SYNC_VECTOR, successor);
      EmbeddingModel.nameIn(schema, successor)
          .ifPresent(model -> properties.replace(ColumnProperties.SYNC_MODEL, model));
      SourceProperties.read(schema, successor)
          .map(EmbeddingSource::column)
          .filter(text -> !text.equalsIgnoreCase(properties.get(ColumnProperties.SYNC_TEXT)))
          .ifPresent(text -> properties.replace(ColumnProperties.SYNC_TEXT, text));
    }
  }
}
