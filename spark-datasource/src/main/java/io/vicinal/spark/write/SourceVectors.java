package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.internal.model.VectorModels;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.functions.FolderModel;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Says which vectors of each {@link EmbeddingSource} the rows bring, and which the tasks compute.
 * The node embeds the others. Only an option names the model's folder: a collection must not choose
 * which folder an executor opens.
 *
 * @param sentModels the model of each field whose vectors the rows bring, as the user says
 * @param scanned the columns whose former values are the metadata of an updated row, in that order
 */
public record SourceVectors(FolderModel model, Map<String, String> sentModels, List<String> scanned)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  static SourceVectors of(CaseInsensitiveStringMap options) {
    return new SourceVectors(
        TableOption.EMBED_MODEL.find(options).map(FolderModel::new).orElse(FolderModel.BUILT_IN),
        TableOption.VECTOR_MODELS
            .find(options)
            .map(pairs -> VectorModels.parse(TableOption.VECTOR_MODELS.key(), pairs))
            .orElse(Map.of()),
        List.of());
  }

  /** The handle that names the models of the batches which have passed a {@link TaskEmbedding}. */
  RemoteCollection naming(RemoteCollection collection) {
    CollectionSchema schema = collection.schema();
    VectorModels.check(sentModels, schema);
    Map<String, String> models = new HashMap<>(SourceProperties.models(schema));
    EmbeddingSource.allIn(schema).stream()
        .filter(source -> !isNamed(source))
        .forEach(source -> models.remove(source.field()));
    // A change of model can make any field a standby field while the job runs.
    models.putAll(sentModels);
    return collection.withModels(models);
  }

  boolean isNamed(EmbeddingSource source) {
    return sentModels.containsKey(source.field()) || hasModel(source);
  }

  /** Whether the tasks can embed the texts of a source. */
  boolean hasModel(EmbeddingSource source) {
    return model.equals(FolderModel.BUILT_IN)
        ? source.hasModel(EmbeddingSource.BUILT_IN_MODEL) && FolderModel.isAvailable()
        : source.hasModel(model.model().name());
  }
}
