package io.vicinal.flink.documents;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.model.VectorModels;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.client.RemoteCollection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Embeds the declared sources of a sink's batches, if the subtask has their model. The node embeds
 * the other sources, and {@link DocumentBuffer} the chunks of documents.
 *
 * <p>For the task's thread, which also makes the first connection. The sender's thread calls {@link
 * #naming} for later ones.
 */
public final class SourceEmbedder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceEmbedder.class);

  private record Field(EmbeddingSource source, ChunkEmbedder embedder) {}

  private final DocumentOptions options;
  private final Function<CollectionSchema, ChunkStore> connect;
  private final List<Field> fields = new ArrayList<>();
  private final Map<String, String> models = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private @Nullable ChunkStore store;
  private boolean isOpened;

  /** Loads no model yet. */
  public SourceEmbedder(DocumentOptions options, Function<CollectionSchema, ChunkStore> connect) {
    this.options = options;
    this.connect = connect;
  }

  /** The handle that names the models of the sink's vectors. The first handle decides on them. */
  public RemoteCollection naming(RemoteCollection collection) {
    if (!isOpened) {
      open(collection.schema());
      isOpened = true;
    }
    return collection.withModels(models);
  }

  private void open(CollectionSchema schema) {
    VectorModels.check(options.sentModels(), schema);
    // A change of model can make any field a standby field while the job runs.
    models.putAll(options.sentModels());
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (!models.containsKey(source.field()) && load(source, schema)) {
        models.put(source.field(), source.model());
      }
    }
    store = fields.isEmpty() ? null : connect.apply(schema);
  }

  /** Returns whether this subtask embeds the source. */
  private boolean load(EmbeddingSource source, CollectionSchema schema) {
    boolean isBuiltIn = options.model().equals(DocumentOptions.BUILT_IN_MODEL);
    if (ChunkingProperties.isInUse(schema)
        || isBuiltIn != source.hasModel(DocumentOptions.BUILT_IN_MODEL)) {
      return false;
    }
    ChunkEmbedder embedder;
    try {
      embedder = ChunkEmbedder.open(options.model(), schema, source.field());
    } catch (VicinalException e) {
      if (!isBuiltIn || e.code() != ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      LOG.info("The node embeds '{}': {}", Printable.of(source.field()), e.getMessage());
      return false;
    }
    if (!source.hasModel(embedder.model().name())) {
      embedder.close();
      return false;
    }
    fields.add(new Field(source, embedder));
    return true;
  }

  /**
   * Makes a patch of a text also write its vector.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} for a patch of only the vector
   */
  public Mutation prepare(Mutation change) {
    if (fields.isEmpty() || !(change instanceof Mutation.Partial patch)) {
      return change;
    }
    Set<String> removed = new HashSet<>(patch.removed());
    for (Field field : fields) {
      EmbeddingSource source = field.source();
      boolean hasVector = patch.changes().vectors().containsKey(source.field());
      boolean hasText = patch.fields().contains(source.column());
      if (hasVector && !hasText) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            ("Cannot write '%s' of record %s without its source '%s'; write that text, or name the"
                    + " vector's model in 'sink.vector-models'")
                .formatted(source.field(), change.id(), source.column()));
      }
      if (hasText && !hasVector) {
        removed.add(source.field());
      }
    }
    return patch.with(patch.changes(), removed);
  }

  /**
   * Removes the vectors that a batch brings, and returns the steps that compute them. Each step
   * runs the model at most once, and may be repeated. A text that an endpoint refuses is left to
   * the node.
   */
  public List<Runnable> steps(VectorSchemaRoot batch) {
    if (store == null) {
      return List.of();
    }
    List<Runnable> steps = new ArrayList<>();
    for (Field field : fields) {
      SourceColumns columns = new SourceColumns(batch, field.source());
      discardVectors(columns);
      List<String> texts = columns.missingTexts();
      if (texts.isEmpty() || !store.remainingColumns().contains(field.source().field())) {
        continue;
      }
      TextVectors result = new TextVectors();
      int size = field.embedder().batchSize();
      for (int first = 0; first < texts.size(); first += size) {
        List<String> some = texts.subList(first, Math.min(texts.size(), first + size));
        steps.add(() -> result.addAll(TextVectors.of(some, field.embedder()::embed)));
      }
      steps.add(() -> columns.fill(result.vectors()));
    }
    return Collections.unmodifiableList(steps);
  }

  private void discardVectors(SourceColumns columns) {
    EmbeddingSource source = columns.source();
    if (columns.vectorCount() > 0 && reported.add(source.field())) {
      LOG.warn(
          "Rows bring vectors for '{}' of an unnamed model, so '{}' is embedded in their place."
              + " Leave the vectors out, or name their model in 'sink.vector-models'",
          Printable.of(source.field()),
          Printable.of(source.column()));
    }
    columns.clear();
  }

  @Override
  public void close() {
    fields.forEach(field -> field.embedder().close());
    if (store != null) {
      store.close();
    }
  }
}
