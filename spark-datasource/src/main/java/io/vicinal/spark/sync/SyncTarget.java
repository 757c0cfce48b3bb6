package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Describes a collection or a directory as a sync has found it, and says what it can follow. */
interface SyncTarget {
  /** The word for it in messages. */
  String kind();

  String name();

  /** With the properties {@code sync.*}. */
  CollectionSchema schema();

  SyncState state();

  ColumnMapping mapping();

  SyncPosition position();

  long records();

  /**
   * Why the source's changes would not make it equal to the source.
   *
   * @param since the source's version of the last sync, if it still has that
   */
  default Optional<String> obstacle(SourceRows source, SyncOptions options, OptionalLong since) {
    LakeTable table = source.table();
    if (options.reloads()) {
      return Optional.of("the option 'reload' is set");
    }
    if (!state().holdsAt(position()) || position().isExhausted()) {
      return Optional.of("the " + kind() + " has no valid position in the source");
    }
    if (!state().sourceId().equals(table.id())) {
      return Optional.of("the source was replaced by another table");
    }
    if (!mapping().chunking().equals(source.mapping().chunking())) {
      return Optional.of("the properties 'chunking.*' have changed");
    }
    if (!mappingIn(table).equals(source.mapping())) {
      return Optional.of(
          "the model, or the option 'columns', 'embed' or 'embed-into', has changed");
    }
    if (since.isEmpty() || table.divergesFrom(state().source(), position())) {
      return Optional.of(table.whyNotFound());
    }
    if (records() == 0 && !table.rows().isEmpty()) {
      return Optional.of("the " + kind() + " is empty");
    }
    ColumnChanges columns = ColumnChanges.of(this, source);
    if (source.mapping().embeds() && !columns.keepsEmbeddings(mapping())) {
      return Optional.of("the embedded column or that of the embeddings was replaced");
    }
    return columns.obstacle(since.getAsLong());
  }

  /** Refuses a target that cannot follow a source, or whose records would be lost by a slip. */
  default void check(LakeTable source, SyncOptions options) {
    if (schema().versionField().isPresent()) {
      throw refusal("has a version field, which would drop some updates; expected one without");
    }
    if (!follows(source) && !options.reloads() && records() > 0) {
      throw refusal(
          (state().source().isEmpty() ? "has records of its own" : "follows " + state().source())
              + ("; to replace its records with those of " + source.name())
              + ", set the option 'reload' to true once");
    }
  }

  default boolean follows(LakeTable source) {
    return state().sourceId().equals(source.id())
        || state().source().equalsIgnoreCase(source.name());
  }

  /** See {@link SyncedColumns#sourceNames}. */
  default Map<String, String> sourceNames(LakeTable source) {
    return SyncedColumns.of(this, source).map(known -> known.sourceNames(source)).orElse(Map.of());
  }

  /** Its mapping in the present names of the source. */
  default ColumnMapping mappingIn(LakeTable source) {
    Map<String, String> names = sourceNames(source);
    return names.isEmpty() ? mapping() : mapping().following(names, source.columns());
  }

  /** Keeps the options from before a change of model from loading the old model's vectors again. */
  default void requireChangedModel(ColumnMapping wanted, SyncOptions options) {
    ColumnMapping own = mapping();
    if (FieldSuccession.isSuccessor(schema().layout().properties(), own.vector())
        && !options.reloads()
        && !(wanted.vector().equals(own.vector()) && wanted.model().equals(own.model()))) {
      throw refusal(
          "was changed to the model '%s'; pass it in the option '%s', and leave out '%s'"
              .formatted(
                  Printable.of(own.model()), SyncOptions.EMBED_MODEL, SyncOptions.EMBED_INTO));
    }
  }

  /**
   * Refuses embeddings that would be discarded for those of the field's strict source. A sync of
   * chunks declares its model itself.
   */
  default void requireDeclaredSource(ColumnMapping wanted, Map<String, String> sourceNames) {
    String model =
        ModelProbe.isIdentity(wanted.model()) ? EmbeddingSource.BUILT_IN_MODEL : wanted.model();
    for (EmbeddingSource declared : EmbeddingSource.allIn(schema())) {
      String text = sourceNames.getOrDefault(declared.column(), declared.column());
      boolean agrees =
          text.equalsIgnoreCase(wanted.text()) && (wanted.hasChunks() || declared.hasModel(model));
      if (wanted.embeds() && declared.field().equalsIgnoreCase(wanted.vector()) && !agrees) {
        throw refusal(
            Printable.of(
                ("embeds '%s' with the model '%s', not '%s' with '%s'; correct the options,"
                        + " run 'vicinal collections change-model', or unset the property '%s'")
                    .formatted(
                        text,
                        declared.model(),
                        wanted.text(),
                        model,
                        ColumnProperties.source(declared.field()))));
      }
    }
  }

  /** Refuses an update of a target that differs from what the source and the options ask for. */
  default void requireNoConflicts(WantedTable wanted, CollectionSpec present) {
    List<String> conflicts = wanted.conflicts(present);
    if (!conflicts.isEmpty()) {
      throw refusal(
          "differs in " + conflicts + "; to rebuild it, set the option 'reload' to true once");
    }
  }

  /** Settings go by the names of columns, so a new table would silently get the defaults. */
  default void requireSettingsIn(CollectionSchema present, CollectionSchema next) {
    List<String> lost = new ArrayList<>();
    for (VectorField field : present.vectorFields()) {
      if (next.vectorFields().stream()
          .noneMatch(each -> each.name().equalsIgnoreCase(field.name()))) {
        lost.add("vector." + field.name() + ".*");
      }
    }
    if (!present.key().toProperty().equalsIgnoreCase(next.key().toProperty())) {
      lost.add(PrimaryKey.PROPERTY);
    }
    if (present.partitionKey().isPresent() && next.partitionKey().isEmpty()) {
      lost.add("partition-key");
    }
    if (!lost.isEmpty()) {
      throw refusal(
          ("would lose its properties "
                  + lost
                  + "; sync once with the option 'reload' set to true,")
              + " and with these properties for the source's present columns");
    }
  }

  /** Refuses an update that would skip, and so delete, most records for a new embedding model. */
  default void requireDimensionsOf(SourceRows source, CollectionSchema schema, long skipped) {
    if (skipped > 0 && skipped > records() / 2) {
      requireDimensionsOf(source, schema.vectorFields());
    }
  }

  /** Refuses fields that few vectors of the source fit, while more have another dimension. */
  default void requireDimensionsOf(SourceRows source, List<VectorField> fields) {
    long half = records() / 2;
    for (VectorField field : fields) {
      if (!source.names().contains(field.name())) {
        continue;
      }
      Map<Integer, Long> counts = Dimensions.histogram(source.all(), field.name());
      long fitting = counts.getOrDefault(field.dimension(), 0L);
      Optional<Map.Entry<Integer, Long>> commonest =
          counts.entrySet().stream().max(Map.Entry.comparingByValue());
      if (fitting <= half && commonest.isPresent() && commonest.get().getValue() > fitting) {
        throw otherDimension(field, commonest.get().getKey(), commonest.get().getValue());
      }
    }
  }

  private VicinalException otherDimension(VectorField field, int dimension, long rows) {
    String column = Printable.of(field.name());
    return new VicinalException(
        ErrorCode.INVALID_VECTOR,
        ("Cannot update %s '%s': %d vectors in '%s' have dimension %d, not %d. Its records"
                + " are unchanged. To rebuild it, sync once with the options 'reload' = true and"
                + " 'vector.%s.dimension' = %d")
            .formatted(
                kind(), name(), rows, column, dimension, field.dimension(), column, dimension));
  }

  default VicinalException refusal(String fault) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, kind() + " '" + name() + "' " + fault);
  }

  /** Refuses a load that would leave out most records, unless the user has named the dimension. */
  default void requireDimensionsOf(SourceRows source, SyncOptions options, CollectionSchema next) {
    // A dimension may come from a few rows, or from an option that is older than the model.
    requireDimensionsOf(
        source,
        next.vectorFields().stream()
            .filter(field -> !options.reloadsWithDimensionOf(field.name()))
            .toList());
  }
}
