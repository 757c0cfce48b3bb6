package io.vicinal.tools.load;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Expiry;
import io.vicinal.api.VectorField;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Warns where the properties of an exported collection would spoil the import of its records. */
final class ExportedProperties {
  private ExportedProperties() {}

  /** For a collection that the import creates, with the properties of the export. */
  static void reportExpiry(CollectionSpec created, Consumer<String> notes) {
    if (created.schema().layout().properties().containsKey(Expiry.COLUMN)) {
      notes.accept(
          ("'%s' gets the expiry of the exported collection, so the records that have expired since"
                  + " are deleted at once. To keep them, unset its properties '%s' and '%s', and"
                  + " import the files again")
              .formatted(created.name(), Expiry.COLUMN, Expiry.AFTER));
    }
  }

  /**
   * For vectors that another model has made than the one which their field names.
   *
   * @param sources the names of the files' columns by those of the target
   */
  static void reportModels(
      CollectionSchema exported,
      CollectionSpec target,
      Map<String, String> sources,
      Consumer<String> notes) {
    for (VectorField field : target.schema().vectorFields()) {
      Optional<String> wanted = EmbeddingModel.nameIn(target.schema(), field.name());
      Optional<String> found =
          Optional.ofNullable(sources.get(field.name()))
              .flatMap(column -> EmbeddingModel.nameIn(exported, column));
      if (wanted.isPresent()
          && found.isPresent()
          && !new EmbeddingModel(wanted.get(), field.dimension()).isNamed(found.get())) {
        notes.accept(
            ("the files have vectors of the model '%s', but '%s' of '%s' names the model '%s', so"
                    + " searches by text will find wrong records. To embed the texts anew, import"
                    + " the files with --ignore %s, --embed and --embed-model")
                .formatted(
                    found.get(),
                    field.name(),
                    target.name(),
                    wanted.get(),
                    sources.get(field.name())));
      }
    }
  }
}
