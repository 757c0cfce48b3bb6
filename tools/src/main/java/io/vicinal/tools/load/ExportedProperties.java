package io.vicinal.tools.load;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Expiry;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SourceProperties;
import java.util.HashMap;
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
   * Warns of vectors that another model has made than the one which their field names. A field that
   * declares its source refuses them.
   *
   * @param sources the names of the files' columns by those of the target
   * @return the model of each field with a source whose vectors the export has of that model
   */
  static Map<String, String> matchModels(
      CollectionSchema exported,
      CollectionSpec target,
      Map<String, String> sources,
      Consumer<String> notes) {
    Map<String, String> matching = new HashMap<>();
    for (VectorField field : target.schema().vectorFields()) {
      Optional<String> wanted = EmbeddingModel.nameIn(target.schema(), field.name());
      Optional<String> found =
          Optional.ofNullable(sources.get(field.name()))
              .flatMap(column -> EmbeddingModel.nameIn(exported, column));
      if (wanted.isPresent()
          && found.isPresent()
          && !new EmbeddingModel(wanted.get(), field.dimension()).isNamed(found.get())) {
        String problem =
            ("the files have vectors of the model '%s', but '%s' of '%s' names the model '%s', so"
                    + " searches by text will find wrong records. To embed the texts anew, import"
                    + " the files with --ignore %s, --embed and --embed-model")
                .formatted(
                    found.get(),
                    field.name(),
                    target.name(),
                    wanted.get(),
                    sources.get(field.name()));
        if (EmbeddingSource.in(target.schema(), field.name()).isPresent()) {
          throw new VicinalException(ErrorCode.INVALID_CONFIGURATION, "Cannot import: " + problem);
        }
        notes.accept(problem);
      } else if (found.isPresent()) {
        Optional.ofNullable(SourceProperties.models(target.schema()).get(field.name()))
            .ifPresent(model -> matching.put(field.name(), model));
      }
    }
    return matching;
  }
}
