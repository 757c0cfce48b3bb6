package io.vicinal.server;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.RecentEmbeddings;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.embedding.FieldEmbedder;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.config.Options;
import io.vicinal.server.model.ModelLookup;
import io.vicinal.server.text.DocumentModel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The embedding models of a node: those that its operator names, and the built-in one from its
 * first use on. A collection's property only chooses among them, and is never opened as a path or
 * an address. Thread safe.
 */
final class TextModels implements ModelLookup, AutoCloseable {
  private static final int MOST_TEXTS = 256;

  /** Clients give up after 30 seconds by default, which is also the timeout of an endpoint. */
  private static final Duration LENIENT_TIMEOUT = Duration.ofSeconds(20);

  /** A component as floats, and as JSON. */
  private static final long COMPONENT_BYTES = 32;

  private final ModelTurns turns = new ModelTurns();

  /** What endpoints have returned for writes, which their clients may retry. */
  private final RecentEmbeddings paid = RecentEmbeddings.ofProcess();

  private final LongAdder written = new LongAdder();
  private final List<SentenceEmbedder> loaded = new ArrayList<>();
  private final Function<String, Optional<UUID>> uuids;
  private boolean closed;

  /** The function finds the UUID of a collection by its name. */
  TextModels(Function<String, Optional<UUID>> uuids) {
    this.uuids = uuids;
  }

  /** Loads each folder of a directory, or throws {@link ErrorCode#INVALID_CONFIGURATION}. */
  synchronized void loadAll(Path directory) {
    folders(directory).forEach(folder -> load(folder.toString()));
  }

  /** Estimates the bytes of native memory that {@link #loadAll} takes, or throws as that does. */
  static long estimateMemory(Path directory) {
    try {
      long bytes = 0;
      for (Path folder : folders(directory)) {
        bytes += SentenceEmbedder.estimateMemory(folder);
      }
      return bytes;
    } catch (NoClassDefFoundError e) {
      throw withoutEmbedder(e);
    }
  }

  private static List<Path> folders(Path directory) {
    return ModelFolders.in(directory, Options.EMBEDDING_MODELS);
  }

  /** The turns that all local models of the node share. */
  ModelTurns turns() {
    return turns;
  }

  @Override
  public List<DenseVector> embed(CollectionSchema schema, String field, List<TextQuery> texts) {
    if (texts.size() > MOST_TEXTS) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          texts.size() + " texts; expected at most " + MOST_TEXTS + " at a time");
    }
    RequestMeter meter = RequestMeter.current();
    meter.take(COMPONENT_BYTES * schema.vectorField(field).dimension() * texts.size());
    String name = EmbeddingModel.nameIn(schema, field).orElseThrow(() -> withoutModel(field));
    SentenceEmbedder model = find(name);
    FieldEmbedder embedder = model.forField(schema, field);
    if (model.textsPerRequest().isPresent()) {
      // Takes no turn: a silent endpoint must hold up neither local models nor its next search.
      meter.requireWanted();
      return embedder.embedQueries(texts.stream().map(TextQuery::text).toList()).stream()
          .map(DenseVector::of)
          .toList();
    }
    return embedInTurns(embedder, texts);
  }

  private List<DenseVector> embedInTurns(FieldEmbedder embedder, List<TextQuery> texts) {
    List<DenseVector> vectors = new ArrayList<>();
    while (vectors.size() < texts.size()) {
      List<String> some =
          texts.stream()
              .skip(vectors.size())
              .limit(ModelTurns.TEXTS_PER_TURN)
              .map(TextQuery::text)
              .toList();
      turns
          .ofSearch(() -> embedder.embedQueries(some))
          .forEach(vector -> vectors.add(DenseVector.of(vector)));
    }
    return vectors;
  }

  @Override
  public DocumentModel of(VectorDatabase database, VectorCollection collection, String field) {
    CollectionSchema schema =
        EmbeddingModel.nameIn(collection.schema(), field).isPresent()
            ? collection.schema()
            : register(database, collection.name(), field);
    SentenceEmbedder model = find(EmbeddingModel.nameIn(schema, field).orElseThrow());
    FieldEmbedder embedder = model.forField(schema, field);
    boolean isLocal = model.textsPerRequest().isEmpty();
    Function<List<String>, List<float[]>> calls =
        texts -> {
          Supplier<List<float[]>> call = () -> embedder.embedDocuments(texts);
          List<float[]> vectors = isLocal ? turns.ofWrite(call) : call.get();
          written.add(texts.size());
          return vectors;
        };
    if (isLocal) {
      return new DocumentModel(embedder.tokenCounter(), ModelTurns.TEXTS_PER_TURN, calls);
    }
    // With a wider scope, the time of a write would tell what other collections have been sent.
    String owner = uuids.apply(collection.name()).map(UUID::toString).orElse(collection.name());
    String scope = String.join("/", owner, field, embedder.model().name());
    return new DocumentModel(
            embedder.tokenCounter(),
            model.textsPerRequest().orElseThrow(),
            texts ->
                paid.embed(scope, texts, texts.size(), missing -> TextVectors.of(missing, calls))
                    .inOrder(texts))
        .withLenientTimeout(LENIENT_TIMEOUT);
  }

  @Override
  public boolean hasEndpoint(EmbeddingSource source) {
    return !source.hasModel(SentenceEmbedder.BUILT_IN)
        && has(source)
        && find(source.model()).textsPerRequest().isPresent();
  }

  @Override
  public boolean has(EmbeddingSource source) {
    return names().stream().anyMatch(source::hasModel);
  }

  /**
   * Checks the new sources of a schema, and returns the changes that give their models' full names.
   *
   * @param before the schema that the collection has, unless it is new
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} for an ambiguous label, or if
   *     this node lacks the model of a strict source or has it with another dimension
   */
  List<SchemaChange> resolveSources(CollectionSchema schema, Optional<CollectionSchema> before) {
    List<SchemaChange> changes = new ArrayList<>();
    for (EmbeddingSource source : SourceProperties.all(schema)) {
      boolean isStrict = EmbeddingSource.in(schema, source.field()).isPresent();
      if (before
          .map(isStrict ? EmbeddingSource::allIn : SourceProperties::all)
          .filter(accepted -> accepted.contains(source))
          .isPresent()) {
        continue;
      }
      String name = fullName(source.model());
      if (!name.equals(source.model())) {
        changes.add(
            new SchemaChange.SetProperty(
                EmbeddingModel.property(source.field()), Optional.of(name)));
      }
      if (isStrict) {
        FieldEmbedder unused =
            find(name).forField(SchemaChange.applyAll(schema, changes), source.field());
      }
    }
    return changes;
  }

  @Override
  public EmbeddingModel named(String name) {
    return find(fullName(name)).forNewField().model();
  }

  /** Adds the fingerprint to the label of one of the models. Any other name stays as it is. */
  private String fullName(String name) {
    if (names().contains(name)) {
      return name;
    }
    List<String> matches =
        names().stream()
            .filter(each -> each.startsWith(name + "@"))
            .map(each -> find(each).forNewField().model().name())
            .distinct()
            .toList();
    if (matches.size() > 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot choose the model '%s': this node has several; name one of %s"
              .formatted(name, matches));
    }
    return matches.isEmpty() ? name : matches.get(0);
  }

  @Override
  public TokenCounter counter(CollectionSchema schema, String field) {
    return find(EmbeddingModel.nameIn(schema, field).orElseThrow())
        .forField(schema, field)
        .tokenCounter();
  }

  /** Forgets the vectors that no retry will ask for any more. */
  void evictExpired() {
    paid.evict();
  }

  /** The number of texts that were embedded for writes. */
  long writtenTexts() {
    return written.sum();
  }

  /** The present schema, in which a field without a model has got the built-in one. */
  private CollectionSchema register(VectorDatabase database, String collection, String field) {
    CollectionSchema present = database.collection(collection).schema();
    if (EmbeddingModel.nameIn(present, field).isPresent()) {
      return present;
    }
    EmbeddingModel builtIn = find(SentenceEmbedder.BUILT_IN).forNewField().model();
    int dimension = present.vectorField(field).dimension();
    if (dimension != builtIn.dimension()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot embed into '%s': it names no model, and has dimension %d, not the %d of the"
                  + " built-in one; set the collection's property '%s' to another of %s")
              .formatted(
                  field, dimension, builtIn.dimension(), EmbeddingModel.property(field), names()));
    }
    return builtIn.register(database, collection, field);
  }

  private static VicinalException withoutModel(String field) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("vector field '%s' names no model to embed text with; pass a vector, or set the"
                + " collection's property '%s' to the model of its vectors, such as '%s'")
            .formatted(field, EmbeddingModel.property(field), SentenceEmbedder.BUILT_IN));
  }

  private synchronized SentenceEmbedder find(String name) {
    if (closed) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is stopping; try another");
    }
    // Folders with one fingerprint can differ in their query prompts, so the whole name goes first.
    for (SentenceEmbedder each : loaded) {
      if (each.fieldModels().stream().anyMatch(model -> model.name().equals(name))) {
        return each;
      }
    }
    for (SentenceEmbedder each : loaded) {
      if (each.fieldModels().stream().anyMatch(model -> model.isNamed(name))) {
        return each;
      }
    }
    if (name.equals(SentenceEmbedder.BUILT_IN)) {
      return load(name);
    }
    throw new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("this node lacks the model '%s'; put its folder into the directory %s, name one of %s,"
                + " or pass a vector")
            .formatted(name, Options.EMBEDDING_MODELS.key(), names()));
  }

  synchronized Set<String> names() {
    Set<String> names = new TreeSet<>(Set.of(SentenceEmbedder.BUILT_IN));
    for (SentenceEmbedder each : loaded) {
      each.fieldModels().forEach(model -> names.add(model.name()));
    }
    return names;
  }

  private SentenceEmbedder load(String model) {
    try {
      SentenceEmbedder embedder = SentenceEmbedder.open(model, 1);
      loaded.add(embedder);
      return embedder;
    } catch (NoClassDefFoundError e) {
      throw withoutEmbedder(e);
    }
  }

  private static VicinalException withoutEmbedder(NoClassDefFoundError cause) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "this node cannot embed text; add vicinal-embedding to its class path, or pass a vector",
        cause);
  }

  @Override
  public synchronized void close() {
    closed = true;
    // A method reference would load the class, which is optional.
    for (SentenceEmbedder each : loaded) {
      each.close();
    }
  }
}
