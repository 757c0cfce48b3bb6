package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.functions.FolderModel;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Embeds texts with the model that a vector field already has, whether a sync or another writer has
 * named it.
 *
 * @param folder of the model, as the option {@code embed-model} gives it; null for the default
 */
public record StoredModel(@Nullable String folder) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The text column by vector field that a sync has stored in a schema's properties. */
  public static Map<String, String> syncedTexts(CollectionSchema schema) {
    ColumnMapping mapping = ColumnMapping.in(schema.layout().properties());
    return isEmbeddedBySync(schema, mapping)
        ? Map.of(mapping.vector(), mapping.textColumn(SparkTypes.table(schema)).name())
        : Map.of();
  }

  /** The definition of a directory, with the properties that its sync keeps in the manifest. */
  public static CollectionSpec withSyncProperties(String path, DirectoryManifest manifest) {
    return SyncedDirectory.of(path, manifest).spec();
  }

  /**
   * The vectors of some texts, in their order.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the field has another model
   */
  public List<float[]> embed(CollectionSchema schema, String field, List<String> texts) {
    ColumnMapping mapping = ColumnMapping.in(schema.layout().properties());
    if (isEmbeddedBySync(schema, mapping) && mapping.vector().equals(field)) {
      SyncModel model = new SyncModel(ModelProbe.isIdentity(mapping.model()) ? null : named());
      if (!model.identity(mapping.model()).equals(mapping.model())) {
        throw unknown(field, "its sync uses the model '" + Printable.of(mapping.model()) + "'");
      }
      return model.embed(texts, mapping.model()).inOrder(texts);
    }
    return of(schema, field).embedDocuments(texts).inOrder(texts);
  }

  /** The model that a field names, or the error of {@link #embed}. */
  public FolderModel of(CollectionSchema schema, String field) {
    FolderModel named = named();
    if (folder == null
        && EmbeddingModel.nameIn(schema, field).filter(named.folder()::equals).isEmpty()) {
      throw unknown(field, "it does not name the built-in model");
    }
    named.model().check(schema, field);
    return named;
  }

  private FolderModel named() {
    return folder == null ? FolderModel.BUILT_IN : new FolderModel(folder);
  }

  /** A field's declared source and model take precedence over those of a sync. */
  private static boolean isEmbeddedBySync(CollectionSchema schema, ColumnMapping mapping) {
    return mapping.embeds() && EmbeddingSource.in(schema, mapping.vector()).isEmpty();
  }

  private static VicinalException unknown(String field, String reason) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot embed into '%s': %s. Pass the field's model in the option '%s'"
            .formatted(field, reason, SyncOptions.EMBED_MODEL));
  }
}
