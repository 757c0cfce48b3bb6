package io.vicinal.tools.load;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.embedding.FieldEmbedder;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.text.DocumentModel;
import io.vicinal.server.text.TextInput;
import io.vicinal.server.text.TextIntake;
import io.vicinal.server.text.WaitPolicy;
import io.vicinal.tools.files.DataSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The model of an import, which is loaded at its first use, and its fields. For one thread. */
public final class ImportEmbedding implements AutoCloseable {
  /** What {@code --chunk} calls the columns that it adds. */
  private static final String VECTOR = "embedding";

  private static final String NUMBER = "chunk";
  private static final String START = "chunk_start";
  private static final String END = "chunk_end";
  private static final int TEXTS_PER_CALL = 256;

  private final TextOptions options;
  private @Nullable SentenceEmbedder loaded;

  /** Loads nothing yet. */
  public ImportEmbedding(TextOptions options) {
    this.options = options;
  }

  TextOptions options() {
    return options;
  }

  /** The vector fields that a new collection gets. They are nullable, for texts that are blank. */
  List<VectorField> newFields() {
    return newFieldNames().stream()
        .map(name ->
            VectorField.of(name, model().forNewField().model().dimension(), Metric.COSINE)
                .asNullable())
        .toList();
  }

  private Set<String> newFieldNames() {
    Set<String> names = new LinkedHashSet<>();
    options.chunk().map(this::fieldOfChunks).ifPresent(names::add);
    names.addAll(options.embed().keySet());
    return names;
  }

  private String fieldOfChunks(String text) {
    return options.embed().entrySet().stream()
        .filter(pair -> pair.getValue().equalsIgnoreCase(text))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(VECTOR);
  }

  /** The new collection of a table that has the {@link #newFields}. */
  CollectionSchema collectionOf(CollectionSchema table, DataSet data) {
    Map<String, String> properties = new HashMap<>(table.layout().properties());
    for (String field : newFieldNames()) {
      properties.put(EmbeddingModel.property(field), model().forNewField().model().name());
    }
    Map<String, String> texts = new HashMap<>(options.embed());
    options.chunk().ifPresent(text -> texts.put(fieldOfChunks(text), text));
    texts.forEach((field, text) ->
        ColumnNames.match(text, table.layout().order())
            .ifPresent(column -> {
              properties.put(ColumnProperties.source(field), column);
              properties.put(ColumnProperties.mode(field), SourceProperties.LENIENT);
            }));
    CollectionSchema named = table.withLayout(table.layout().withProperties(properties));
    if (options.chunk().isEmpty()) {
      return named;
    }
    for (String added : List.of(NUMBER, START, END, Chunking.DIGEST)) {
      if (ColumnNames.match(added, table.layout().order()).isPresent()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "Cannot chunk documents that have a column '%s', which each chunk gets; --ignore it"
                .formatted(added));
      }
    }
    String text = TableOptions.resolve("--chunk", options.chunk().get(), data);
    int tokens = options.chunkTokens().orElse(Chunking.DEFAULT_TOKENS);
    Chunking chunking =
        new Chunking(
            text,
            fieldOfChunks(text),
            Optional.of(START),
            Optional.of(END),
            tokens,
            OptionalInt.empty());
    CollectionSchema chunks = Chunking.withDigests(chunking.chunks(named, NUMBER));
    return options
        .analyzer()
        .map(each -> chunks.withTextField(TextField.of(text, each)))
        .orElse(chunks);
  }

  /**
   * The model's embedder for a field.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the field has another
   */
  FieldEmbedder of(CollectionSchema schema, String field) {
    try {
      return model().forField(schema, field);
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), e.getMessage() + " (--embed-model names the model)", e);
    }
  }

  /**
   * What completes the rows. It waits for an endpoint that is down, however long.
   *
   * @param notes is told why it waits, and that texts are truncated
   */
  TextIntake intake(VectorCollection collection, TextInput input, Consumer<String> notes) {
    WaitPolicy endless =
        new WaitPolicy() {
          @Override
          public void proceed() {}

          @Override
          public boolean shouldRetry(VicinalException outage, Duration waited, int embedded) {
            notes.accept("the import waits, and tries again: " + outage.getMessage());
            return true;
          }
        };
    return new TextIntake(
        collection,
        Optional::empty,
        input,
        field -> documents(collection.schema(), field, notes),
        endless);
  }

  /**
   * Embeds texts for a field that already has vectors.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the field has another
   *     model, or if neither the field nor the options name one
   */
  public List<float[]> embed(
      CollectionSchema schema, String field, List<String> texts, Consumer<String> notes) {
    if (options.model().isEmpty() && EmbeddingModel.nameIn(schema, field).isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot embed into '%s': it names no model. Pass its model with --embed-model"
              .formatted(field));
    }
    Set<String> distinct = new LinkedHashSet<>();
    List<float[]> vectors = documents(schema, field, distinct::add).calls().apply(texts);
    distinct.forEach(notes);
    return vectors;
  }

  /** Measures texts as the model of a field does. */
  public TokenCounter tokenCounter(CollectionSchema schema, String field) {
    return of(schema, field).tokenCounter();
  }

  private DocumentModel documents(CollectionSchema schema, String field, Consumer<String> notes) {
    FieldEmbedder embedder = of(schema, field);
    String truncated =
        "'%s' has only the start of texts that are longer than the model reads; --chunk splits them"
            .formatted(field);
    return new DocumentModel(
        embedder.tokenCounter(),
        model().textsPerRequest().orElse(TEXTS_PER_CALL),
        texts -> embedder.embedDocuments(texts, index -> notes.accept(truncated)));
  }

  private SentenceEmbedder model() {
    if (loaded == null) {
      loaded =
          SentenceEmbedder.open(
              options.model().orElse(SentenceEmbedder.BUILT_IN),
              options.threads().orElseGet(Runtime.getRuntime()::availableProcessors));
    }
    return loaded;
  }

  @Override
  public void close() {
    if (loaded != null) {
      loaded.close();
    }
  }
}
