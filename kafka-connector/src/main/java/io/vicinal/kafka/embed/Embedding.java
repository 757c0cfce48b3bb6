package io.vicinal.kafka.embed;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.embedding.FieldEmbedder;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.embedding.SharedEmbedder;
import io.vicinal.kafka.connection.Destination;
import io.vicinal.kafka.documents.ChunkModel;
import io.vicinal.kafka.options.EmbedOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Embeds texts with the model of a collection, which is loaded on first use. */
public final class Embedding implements ChunkModel, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Embedding.class);

  /** So many chunks go to a local model at once; the consumer can poll between two calls. */
  private static final int CHUNKS_PER_CALL = 64;

  private record Input(FieldEmbedder embedder, String text) {}

  private final EmbedOptions options;
  private final Map<String, FieldEmbedder> byField = new HashMap<>();
  private final Runnable onTruncation;
  private List<CollectionSchema> past = List.of();
  private boolean embedsSources;
  private boolean warnedOfThreads;
  private boolean warnedOfTruncation;
  private @Nullable SharedEmbedder embedder;

  /** Keeps the options, and does not load the model yet. */
  public Embedding(EmbedOptions options, Runnable onTruncation) {
    this.onTruncation = onTruncation;
    this.options = options;
  }

  /** Whether the options or a schema name texts to embed here. */
  public boolean isWanted() {
    return !options.texts().isEmpty() || embedsSources;
  }

  /** Whether the options name texts or a model, either of which a collection may not suit. */
  public boolean isConfigured() {
    return !options.texts().isEmpty() || !options.model().equals(SentenceEmbedder.BUILT_IN);
  }

  /** Whether a schema has all vector fields that are computed. */
  public boolean hasFieldsIn(CollectionSchema schema) {
    return optionTexts(schema).keySet().stream()
        .allMatch(field -> schema.findVectorField(field).isPresent());
  }

  /** Notes the earlier schemas of the collection, which tell a dropped field from a misspelling. */
  public void follow(List<CollectionSchema> past) {
    this.past = List.copyOf(past);
  }

  /** The texts of the options, without those whose field has given way to one with that source. */
  private Map<String, String> optionTexts(CollectionSchema schema) {
    Map<String, String> texts = new TreeMap<>(options.texts());
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      texts
          .entrySet()
          .removeIf(each ->
              each.getValue().equalsIgnoreCase(source.column())
                  && isSuperseded(each.getKey(), schema));
    }
    return texts;
  }

  /** Whether a former field is gone, and cannot be a present one that depends on the option. */
  private boolean isSuperseded(String field, CollectionSchema schema) {
    List<CollectionSchema> withField =
        past.stream().filter(each -> each.findVectorField(field).isPresent()).toList();
    if (withField.isEmpty() || schema.findVectorField(field).isPresent()) {
      return false;
    }
    CollectionSchema last = withField.get(withField.size() - 1);
    return schema.vectorFields().stream()
        .map(VectorField::name)
        .allMatch(name ->
            last.findVectorField(name).isPresent() || EmbeddingSource.in(schema, name).isPresent());
  }

  /** Refuses a schema whose fields do not suit the texts or the model. */
  public TextFields fields(CollectionSchema schema) {
    SourceProperties.checkOption(schema, options.texts());
    Map<String, String> texts = optionTexts(schema);
    texts.keySet().forEach(field -> byField.put(field, embedder().forField(schema, field)));
    Set<String> declared = new HashSet<>();
    for (EmbeddingSource source : ownSources(schema)) {
      if (texts.putIfAbsent(source.field(), source.column()) == null) {
        declared.add(source.field());
        byField.put(source.field(), embedder().forField(schema, source.field()));
        embedsSources = true;
      }
    }
    return new TextFields(texts, declared, schema);
  }

  /** The model of each field with a source that this process embeds for records. */
  public Map<String, String> models(CollectionSchema schema) {
    Set<String> computed = optionTexts(schema).keySet();
    Stream<EmbeddingSource> lenient =
        SourceProperties.lenient(schema).stream()
            .filter(source -> computed.contains(source.field()) && hasModelOf(source));
    return Stream.concat(ownSources(schema).stream(), lenient)
        .collect(Collectors.toMap(EmbeddingSource::field, EmbeddingSource::model));
  }

  /** The sources of a schema whose model this process has. The node embeds the others. */
  private List<EmbeddingSource> ownSources(CollectionSchema schema) {
    return EmbeddingSource.allIn(schema).stream().filter(this::hasModelOf).toList();
  }

  private boolean hasModelOf(EmbeddingSource source) {
    if (options.model().equals(SentenceEmbedder.BUILT_IN)) {
      return source.hasModel(SentenceEmbedder.BUILT_IN);
    }
    return source.hasModel(embedder().model().name())
        || source.hasModel(embedder().forNewField().model().name());
  }

  /**
   * Refuses a schema of chunks that does not suit the model or the options.
   *
   * @return the texts to embed once for each document, by their vector fields
   */
  public Map<String, String> textsBesideChunks(CollectionSchema schema) {
    SourceProperties.checkOption(schema, options.texts());
    Map<String, String> others = optionTexts(schema);
    for (String field : computedFields(schema)) {
      byField.put(
          field,
          isOnlyChunked(schema, field)
              ? embedder().forNewField()
              : embedder().forField(schema, field));
    }
    Optional<Chunking> chunking = Chunking.in(schema);
    if (chunking.isPresent()) {
      String text = others.remove(chunking.get().vector());
      // The node embeds each chunk into any other field of that text, such as the former model's.
      others
          .keySet()
          .removeIf(field ->
              EmbeddingSource.in(schema, field)
                  .filter(source -> source.column().equals(chunking.get().text()))
                  .isPresent());
      if (text != null && !text.equalsIgnoreCase(chunking.get().text())) {
        throw Invalid.configuration(
            ("Cannot embed '%s' into '%s', which gets the chunks of '%s'; expected no such option,"
                    + " and the format option rename.%s=%s if that field has the text")
                .formatted(
                    text,
                    chunking.get().vector(),
                    chunking.get().text(),
                    text,
                    chunking.get().text()));
      }
    }
    return others;
  }

  /** Whether this process only measures the chunks of a field, which the node then embeds. */
  private boolean isOnlyChunked(CollectionSchema schema, String field) {
    return !options.texts().containsKey(field)
        && EmbeddingSource.in(schema, field).filter(source -> !hasModelOf(source)).isPresent();
  }

  private Set<String> computedFields(CollectionSchema schema) {
    Set<String> fields = new TreeSet<>(optionTexts(schema).keySet());
    Chunking.in(schema).ifPresent(chunking -> fields.add(chunking.vector()));
    ownSources(schema).forEach(source -> fields.add(source.field()));
    return fields;
  }

  /** Refuses a model that was named, if neither it nor the node has anything to embed. */
  public void requireUse(CollectionSchema schema) {
    if (isConfigured()
        && computedFields(schema).isEmpty()
        && EmbeddingSource.allIn(schema).isEmpty()) {
      throw Invalid.configuration(
          ("the model '%s' has no effect; expected it with --embed or vicinal.embed, or a"
                  + " collection with the property chunking.text")
              .formatted(options.model()));
    }
  }

  /** Warns once of threads that were asked for, and that have nothing to embed. */
  public void warnOfIdleThreads(String collection, CollectionSchema schema) {
    if (options.threadsOption().isPresent()
        && !warnedOfThreads
        && computedFields(schema).isEmpty()) {
      LOG.warn(
          "{} has no effect on collection {}; expected it with --embed or vicinal.embed, or with"
              + " the property chunking.text",
          options.threadsOption().get(),
          collection);
      warnedOfThreads = true;
    }
  }

  @Override
  public TokenCounter tokenCounter(String field) {
    return of(field).tokenCounter();
  }

  /** As {@link #changesPerCall}, of the texts of chunks. */
  @Override
  public int chunksPerCall() {
    return embedder().textsPerRequest().orElse(CHUNKS_PER_CALL);
  }

  /** Only a chunk that a producer has cut can be too long for the model. */
  @Override
  public List<float[]> embedChunks(String field, List<String> texts) {
    return of(field).embedDocuments(texts, index -> noteTruncation("a listed chunk"));
  }

  /** Returns the dimension that the model gives a new vector field. */
  public int dimension() {
    return embedder().forNewField().model().dimension();
  }

  /** Names the model in the collection wherever it is not yet named. Returns whether it did. */
  public boolean register(CollectionSchema schema, Destination destination) {
    List<String> unnamed =
        computedFields(schema).stream()
            .filter(field -> EmbeddingModel.nameIn(schema, field).isEmpty())
            .toList();
    unnamed.forEach(field -> destination.register(of(field).model(), field));
    return !unnamed.isEmpty();
  }

  /**
   * How many of so many changes to complete at a time, so that their texts fit one request to an
   * endpoint. Otherwise a retry would repeat requests, and might never get past a rate limit.
   */
  public int changesPerCall(int changes) {
    OptionalInt texts = byField.isEmpty() ? OptionalInt.empty() : embedder().textsPerRequest();
    return texts.isEmpty()
        ? changes
        : Math.min(changes, Math.max(1, texts.getAsInt() / byField.size()));
  }

  /** Holds what the calls of {@link #complete} for one batch have computed so far. */
  public static final class Computed {
    private final Set<Input> inputs = new HashSet<>();
    private final Set<Input> truncated = new HashSet<>();
    private final Map<FieldEmbedder, TextVectors> results = new HashMap<>();
  }

  /** One change with its vectors. It throws if an endpoint refuses a text. */
  public Mutation complete(Unembedded change) {
    return complete(
            List.of(change),
            new Computed(),
            (index, error) -> {
              throw error;
            })
        .get(0);
  }

  /**
   * The changes with their vectors, computed in batches. Equal texts are computed once.
   *
   * @param refused gets the index and the error of each change with a text that an endpoint
   *     refuses. Such a change is returned without vectors
   */
  public List<Mutation> complete(
      List<Unembedded> changes, Computed computed, BiConsumer<Integer, VicinalException> refused) {
    Map<FieldEmbedder, List<String>> batches =
        changes.stream()
            .flatMap(change -> change.texts().entrySet().stream())
            .map(text -> new Input(of(text.getKey()), text.getValue()))
            .filter(input -> !computed.inputs.contains(input))
            .collect(
                Collectors.groupingBy(
                    Input::embedder, Collectors.mapping(Input::text, Collectors.toList())));
    Map<FieldEmbedder, TextVectors> results = computed.results;
    Set<Input> truncated = computed.truncated;
    batches.forEach((model, texts) -> {
      IntConsumer cut = index -> truncated.add(new Input(model, texts.get(index)));
      results
          .computeIfAbsent(model, any -> new TextVectors())
          .addAll(TextVectors.of(texts, all -> model.embedDocuments(all, cut)));
      texts.forEach(text -> computed.inputs.add(new Input(model, text)));
    });
    for (Unembedded change : changes) {
      change.texts().entrySet().stream()
          .filter(text -> truncated.contains(new Input(of(text.getKey()), text.getValue())))
          .forEach(text -> noteTruncation("record " + change.change().id()));
    }
    Function<String, TextVectors> ofField = field -> Objects.requireNonNull(results.get(of(field)));
    List<Mutation> complete = new ArrayList<>();
    for (Unembedded change : changes) {
      Optional<VicinalException> refusal = change.refusal(ofField);
      refusal.ifPresent(error -> refused.accept(complete.size(), error));
      complete.add(refusal.isPresent() ? change.change() : change.with(ofField));
    }
    return complete;
  }

  private FieldEmbedder of(String field) {
    return Objects.requireNonNull(byField.get(field), "fields() comes first");
  }

  private void noteTruncation(String owner) {
    onTruncation.run();
    if (!warnedOfTruncation) {
      LOG.warn(
          "{} is the first whose text was truncated to what the model reads; the metrics"
              + " count such texts",
          Printable.of(owner));
      warnedOfTruncation = true;
    }
  }

  private SharedEmbedder embedder() {
    if (embedder == null) {
      embedder = SharedEmbedder.open(options.model(), options.threads());
    }
    return embedder;
  }

  @Override
  public void close() {
    if (embedder != null) {
      embedder.close();
    }
  }
}
