package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.MissingDigests;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.Faults;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.core.key.KeyShards;
import io.vicinal.server.text.TextIntake;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.RowReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One import of a table of files into a collection: all rows, or none, unless they are {@link
 * DocumentWrites}. For one thread.
 */
public final class TableImport {
  /** After a value that does not fit, so many more rows are searched for other columns' faults. */
  private static final long ROWS_AFTER_FAULT = 100_000;

  /** How long a process that is told to end waits for the node. */
  private static final long EXIT_SECONDS = 5;

  private final RemoteDatabase database;
  private final DataSet data;
  private final CollectionSpec collection;
  private final TableOptions options;
  private final ImportEmbedding embedding;
  private final TextColumns texts;

  /** The collection, unless the import creates it. */
  private final Optional<RemoteCollection> existing;

  private TableImport(
      RemoteDatabase database,
      DataSet data,
      CollectionSpec collection,
      TableOptions options,
      ImportEmbedding embedding,
      Optional<RemoteCollection> existing) {
    this.database = database;
    this.data = data;
    this.collection = collection;
    this.options = options;
    this.embedding = embedding;
    this.texts = TextColumns.of(data, collection, options, embedding.options());
    this.existing = existing;
  }

  /**
   * An import that creates a collection.
   *
   * @throws VicinalException if the files and the options describe none
   */
  public static TableImport creating(
      RemoteDatabase database,
      String name,
      DataSet data,
      TableOptions options,
      ImportEmbedding embedding,
      Consumer<String> notes) {
    CollectionSpec spec = CollectionInference.of(name, data, options, embedding, notes);
    ExportedProperties.reportExpiry(spec, notes);
    return new TableImport(database, data, spec, options, embedding, Optional.empty());
  }

  /**
   * An import that upserts into a collection.
   *
   * @throws VicinalException if the options describe another collection
   */
  public static TableImport appending(
      RemoteDatabase database,
      RemoteCollection target,
      DataSet data,
      TableOptions options,
      ImportEmbedding embedding) {
    requireAgreement(target.spec(), options.creation());
    return new TableImport(database, data, target.spec(), options, embedding, Optional.of(target));
  }

  /** The flags that created a collection may be given again, but change nothing of it. */
  private static void requireAgreement(CollectionSpec spec, TableOptions.Creation options) {
    List<String> flags = new ArrayList<>();
    List<VectorField> vectors = spec.schema().vectorFields();
    if (options.metric().isPresent()
        && vectors.stream().anyMatch(field -> field.metric() != options.metric().get())) {
      flags.add("--metric");
    }
    if (options.nullableVectors() && !vectors.stream().allMatch(VectorField::nullable)) {
      flags.add("--nullable-vectors");
    }
    if (!KeyShards.canGrowTo(options.shards().orElse(spec.shards()), spec.shards())) {
      flags.add("--shards");
    }
    if (options.partitionKey().isPresent()
        && spec.schema()
            .partitionKey()
            .filter(options.partitionKey().get()::equalsIgnoreCase)
            .isEmpty()) {
      flags.add("--partition-key");
    }
    options
        .types()
        .forEach((name, type) -> {
          if (spec.schema().columns().stream()
              .noneMatch(column ->
                  column instanceof Attribute attribute
                      && attribute.name().equalsIgnoreCase(name)
                      && attribute.type().equals(type))) {
            flags.add("--type " + name);
          }
        });
    if (!flags.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("'%s' exists, and is not as %s would create it; leave that out, or choose another name."
                  + " 'vicinal collections describe' shows how it is")
              .formatted(spec.name(), String.join(" and ", flags)));
    }
  }

  /** The collection that the rows go to. */
  public CollectionSpec collection() {
    return collection;
  }

  /** Whether the rows are documents, which become chunks. */
  public boolean hasDocuments() {
    return texts.input().documents();
  }

  /**
   * Converts and writes the rows, and commits them. Segments are built for the shards and columns
   * that a collection has, so the import begins anew if nodes before 0.4.0 split it meanwhile, or
   * nodes of 0.2.0 alter it.
   *
   * @param progress is called for each row
   * @param notes is told what is no error, and worth knowing
   * @return the number of records or documents: rows with different keys
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if all rows may have been imported;
   *     after any other error none was, but perhaps documents into a collection that exists
   */
  public long run(Runnable progress, Consumer<String> notes) {
    Reports reports = new Reports(progress, notes);
    if (texts.fields().isEmpty() && embedding.options().threads().isPresent()) {
      notes.accept("--embed-threads has no effect without --embed or documents");
    }
    if (hasDocuments()) {
      MissingDigests.report(collection.name(), collection.schema(), notes);
    }
    if (addsChunksToDocuments()) {
      notes.accept(
          ("the files have chunks, which are written one by one and not as whole documents: a"
                  + " document of '%s' keeps the chunks that the files lack. To replace documents,"
                  + " pass their chunks to replace_documents in Python, or append them in Spark"
                  + " with the option replace-documents")
              .formatted(collection.name()));
    }
    TableImport current = this;
    while (true) {
      try {
        return current.attempt(reports.ofAttempt(), reports::note);
      } catch (VicinalException e) {
        current = current.after(e);
        notes.accept(
            "'%s' was split or altered; the import begins anew".formatted(collection.name()));
      }
    }
  }

  private boolean addsChunksToDocuments() {
    return !hasDocuments()
        && Chunking.in(collection.schema()).isPresent()
        && existing.filter(target -> target.statistics().records() > 0).isPresent();
  }

  /** The next attempt; throws the failure if that would fare no better. */
  private TableImport after(VicinalException failure) {
    Optional<TableImport> next = Optional.empty();
    try {
      if (failure.code() != ErrorCode.UNKNOWN_OUTCOME) {
        next = successor();
      }
    } catch (VicinalException e) {
      failure.addSuppressed(e);
    }
    return next.orElseThrow(() -> failure);
  }

  /** The import to begin anew with, if the collection has been split or altered since. */
  private Optional<TableImport> successor() {
    return existing
        .map(any -> database.collection(collection.name()))
        .filter(now -> hasChanged(now.spec()) && now.schema().continues(collection.schema()))
        .map(now ->
            new TableImport(database, data, now.spec(), options, embedding, Optional.of(now)));
  }

  /** In more than the models that this import has named. */
  private boolean hasChanged(CollectionSpec now) {
    return now.shards() != collection.shards()
        || !withoutModels(now.schema()).equals(withoutModels(collection.schema()));
  }

  private CollectionSchema withoutModels(CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    texts.fields().forEach(field -> properties.remove(EmbeddingModel.property(field)));
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  private Destination destination(Consumer<String> notes) {
    if (existing.isEmpty()) {
      return new NewCollection(database, collection, notes);
    }
    RemoteCollection target =
        existing.get().withModels(SourceProperties.models(collection.schema()));
    return hasDocuments() ? new DocumentWrites(target) : new AppendTransaction(target, notes);
  }

  private long attempt(Runnable progress, Consumer<String> notes) {
    CollectionSchema schema = texts.input().schema(collection.schema());
    CollectionSpec input = new CollectionSpec(collection.name(), schema, collection.shards());
    Map<String, String> sources = ColumnMatching.of(data, input, options, texts, notes);
    Map<String, String> models =
        data.collection()
            .map(exported ->
                ExportedProperties.matchModels(exported.schema(), collection, sources, notes))
            .orElse(Map.of());
    RepeatedKeys keys = new RepeatedKeys();
    Destination target = destination(notes);
    Thread onInterrupt = new Thread(() -> abortAtExit(target, notes), "import-exit");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    long rows;
    try (target) {
      TextIntake intake =
          embedding.intake(target.collection(), texts.input().withModels(models), notes);
      intake.leaveMissingModelsToNode(new NodeEmbedding(target.collection(), notes)::vectorsOf);
      if (!intake.isIdle()) {
        prepare(intake, sources);
      }
      ImportBatches batches = new ImportBatches(intake, target);
      rows =
          read(
              schema,
              sources,
              record -> {
                batches.add(record);
                keys.add(record.id());
                progress.run();
              },
              notes);
      batches.flush();
      noteLapsed(intake, notes);
      target.commit();
    } finally {
      abort(target, notes);
      forget(onInterrupt);
    }
    long repeated = keys.count();
    if (repeated > 0) {
      notes.accept(
          "%s of %s rows have the key %s of an earlier row, and only one row of each key is kept;"
                  .formatted(repeated, rows, schema.key().names())
              + " --key names the columns that tell rows apart");
    }
    long outdated = rows - repeated - target.written().orElse(rows);
    if (outdated > 0 && collection.schema().versionField().isPresent()) {
      notes.accept(
          "%s of these records had no effect, since '%s' has a newer version or delete of each"
              .formatted(outdated, collection.name()));
    }
    return rows - repeated;
  }

  private void noteLapsed(TextIntake intake, Consumer<String> notes) {
    for (Map.Entry<String, String> lapsed : intake.lapsed().entrySet()) {
      if (!FieldSuccession.mayLeaveToNode(collection.schema(), lapsed.getKey())) {
        notes.accept(
            "the vectors of '%s' are left to the node, which needs their model: %s"
                .formatted(lapsed.getKey(), lapsed.getValue()));
      }
    }
  }

  /** Finds all faults before the model spends hours, and only then names it in the collection. */
  private void prepare(TextIntake intake, Map<String, String> sources) {
    Map<String, EmbeddingModel> models = new HashMap<>();
    texts
        .fields()
        .forEach(field -> models.put(field, embedding.of(collection.schema(), field).model()));
    read(intake.schema(), sources, record -> intake.check(new Mutation.Upsert(record)), note -> {});
    if (existing.isPresent()) {
      models.forEach((field, model) -> model.register(database, collection.name(), field));
    }
  }

  /** Passes on the records of the rows up to the first fault, and returns their number. */
  private long read(
      CollectionSchema schema,
      Map<String, String> sources,
      Consumer<VectorRecord> each,
      Consumer<String> notes) {
    Faults faults = new Faults();
    RecordConversion conversion =
        new RecordConversion(schema, data, sources, options.epochUnit(), faults);
    long rows = 0;
    long searched = 0;
    try (RowReader reader = data.read(Set.copyOf(sources.values()))) {
      for (var row = reader.next();
          row != null && searched < ROWS_AFTER_FAULT;
          row = reader.next()) {
        VectorRecord record = conversion.convert(row, reader::place);
        rows++;
        if (record != null && faults.isEmpty()) {
          each.accept(record);
        } else {
          searched++;
        }
      }
    }
    faults.check(
        "nothing was imported to '%s'; what does not fit%s:"
            .formatted(
                collection.name(), rows < data.rows() ? " in the first " + rows + " rows" : ""));
    conversion.report(notes);
    return rows;
  }

  /** The error that ends the import says more than one of the clean-up. */
  private static void abort(Destination target, Consumer<String> notes) {
    try {
      target.abort();
    } catch (VicinalException e) {
      notes.accept("what was staged may stay, unseen, until it expires: " + e.getMessage());
    }
  }

  /** An abort waits for a write or commit under way and for the node, which may never answer. */
  private static void abortAtExit(Destination target, Consumer<String> notes) {
    boolean isAborted =
        CompletableFuture.runAsync(
                () -> abort(target, notes), task -> new Thread(task, "import-abort").start())
            .thenApply(done -> true)
            .completeOnTimeout(false, EXIT_SECONDS, TimeUnit.SECONDS)
            .join();
    if (!isAborted) {
      notes.accept(
          "the node has not answered for %d seconds. A commit under way may still take effect;"
                  .formatted(EXIT_SECONDS)
              + " otherwise what was staged stays, unseen, until it expires");
      target.deleteFiles();
    }
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook runs already, and finds nothing left to do.
    }
  }

  /** Tells of each row and each note once, however many attempts come by them. */
  private static final class Reports {
    private final Runnable progress;
    private final Consumer<String> notes;
    private final Set<String> told = new HashSet<>();
    private long rows;
    private long mostRows;

    Reports(Runnable progress, Consumer<String> notes) {
      this.progress = progress;
      this.notes = notes;
    }

    Runnable ofAttempt() {
      rows = 0;
      return () -> {
        if (++rows > mostRows) {
          mostRows = rows;
          progress.run();
        }
      };
    }

    void note(String note) {
      if (told.add(note)) {
        notes.accept(note);
      }
    }
  }
}
