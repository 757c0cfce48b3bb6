package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.model.VectorModels;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.functions.FolderModel;
import java.io.Serializable;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a task's batches of upserts the vectors of each {@link EmbeddingSource} whose model the
 * task has. The node embeds the others. Only an option names the model's folder: a collection must
 * not choose which folder an executor opens.
 *
 * @param sentModels the model of each field whose vectors the rows bring, as the user says
 */
public record SourceVectors(FolderModel model, Map<String, String> sentModels)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(SourceVectors.class);
  private static final ReportedFields REPORTED = new ReportedFields();

  static SourceVectors of(CaseInsensitiveStringMap options) {
    return new SourceVectors(
        TableOption.EMBED_MODEL.find(options).map(FolderModel::new).orElse(FolderModel.BUILT_IN),
        TableOption.VECTOR_MODELS
            .find(options)
            .map(pairs -> VectorModels.parse(TableOption.VECTOR_MODELS.key(), pairs))
            .orElse(Map.of()));
  }

  /** The handle that names the models of the batches which have passed {@link #fill}. */
  RemoteCollection naming(RemoteCollection collection) {
    VectorModels.check(sentModels, collection.schema());
    return collection.withModels(
        EmbeddingSource.allIn(collection.schema()).stream()
            .filter(this::isNamed)
            .collect(Collectors.toMap(EmbeddingSource::field, EmbeddingSource::model)));
  }

  /** Also replaces the vectors of an unnamed model, as a node does. */
  void fill(VectorSchemaRoot batch, RemoteCollection collection) {
    CollectionSchema schema = collection.schema();
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (hasModel(source)) {
        SourceColumns columns = new SourceColumns(batch, source);
        if (!sentModels.containsKey(source.field())) {
          discardUnproven(columns, collection);
        }
        embed(columns);
      }
    }
    SourceProperties.lenient(schema)
        .forEach(source -> fillLenient(new SourceColumns(batch, source), schema));
  }

  /** Returns what completes filled batches for a segment, as a node completes plain batches. */
  Consumer<VectorSchemaRoot> throughNode(RemoteCollection collection) {
    NodeEmbedding node = new NodeEmbedding(collection, LOG::warn);
    return batch -> {
      for (EmbeddingSource source : EmbeddingSource.allIn(collection.schema())) {
        if (!isNamed(source)) {
          discardUnproven(new SourceColumns(batch, source), collection);
        }
      }
      node.fill(batch);
    };
  }

  private static void discardUnproven(SourceColumns columns, RemoteCollection collection) {
    int sent = columns.vectorCount();
    columns.clearUnproven(collection.schema());
    EmbeddingSource source = columns.source();
    if (columns.vectorCount() < sent && REPORTED.add(collection.name(), source.field())) {
      LOG.warn(
          "collection '{}': rows bring vectors for '{}' of an unnamed model, so '{}' is embedded"
              + " in their place. To keep the vectors of an insert, set the option '{}'",
          collection.name(),
          Printable.of(source.field()),
          Printable.of(source.column()),
          TableOption.VECTOR_MODELS.key());
    }
  }

  /** Returns what fills a lenient source, in the task or else through the node. */
  Consumer<SourceColumns> lenientFiller(RemoteCollection collection) {
    NodeEmbedding node = new NodeEmbedding(collection, LOG::warn);
    return columns -> {
      fillLenient(columns, collection.schema());
      node.fill(columns);
    };
  }

  private void fillLenient(SourceColumns columns, CollectionSchema schema) {
    EmbeddingSource source = columns.source();
    try {
      if (!columns.missingTexts().isEmpty() && hasModel(source)) {
        model.model().check(schema, source.field());
        embed(columns);
      }
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      LOG.warn("the node must embed '{}': {}", Printable.of(source.field()), e.getMessage());
    }
  }

  private void embed(SourceColumns columns) {
    columns.fill(model.embedDocuments(columns.missingTexts()).vectors());
  }

  private boolean isNamed(EmbeddingSource source) {
    return sentModels.containsKey(source.field()) || hasModel(source);
  }

  /** Whether the tasks can embed the texts of a source. */
  private boolean hasModel(EmbeddingSource source) {
    return model.equals(FolderModel.BUILT_IN)
        ? source.hasModel(EmbeddingSource.BUILT_IN_MODEL) && FolderModel.isAvailable()
        : source.hasModel(model.model().name());
  }
}
