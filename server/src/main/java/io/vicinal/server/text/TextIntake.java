package io.vicinal.server.text;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.model.StaleVectors;
import io.vicinal.api.internal.model.StaleVectors.Embedded;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.protocol.records.SourceTexts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns changes that bring text into those that a collection takes: it embeds the columns that the
 * writer names and those that the schema declares as sources, and splits documents into chunks. A
 * model is asked for when it is first needed. For one thread.
 */
public final class TextIntake {
  private static final Logger logger = LoggerFactory.getLogger(TextIntake.class);

  /** About what the objects of a chunk take of the heap, beside its text and its vectors. */
  private static final long CHUNK_OVERHEAD = 512;

  /** Stands for the records of a patch by filter in an error. */
  private static final RecordId MATCHED = RecordId.of("matching the filter");

  private final VectorCollection collection;
  private final TextInput input;
  private final CollectionSchema schema;
  private final List<EmbeddedColumn> columns = new ArrayList<>();
  private final Function<String, DocumentModel> models;
  private final List<EmbeddingSource> sources;
  private final List<EmbeddingSource> lenient;
  private final Map<String, String> lapsed = new TreeMap<>();
  private final Set<String> unfilled = new TreeSet<>();
  private final WaitPolicy waitPolicy;
  private final StoredVectors storedVectors;
  private final Map<String, EmbeddingCalls> calls = new HashMap<>();

  /** The number of vectors that the present call of {@link #complete} has got so far. */
  private int embedded;

  /** Present only in a client. */
  private Optional<BiFunction<String, Map<String, RecordId>, Embedded>> node = Optional.empty();

  /**
   * The intake of one writer.
   *
   * @param schemas those of the collection; without them, only a digest proves a stored vector
   * @param models finds that of a vector field
   * @throws VicinalException as {@link TextInput#schema} does
   */
  public TextIntake(
      VectorCollection collection,
      Supplier<Optional<SchemaHistory>> schemas,
      TextInput input,
      Function<String, DocumentModel> models,
      WaitPolicy waitPolicy) {
    this.collection = collection;
    this.input = input;
    this.schema = input.schema(collection.schema());
    this.models = models;
    this.sources = EmbeddingSource.allIn(collection.schema());
    this.lenient =
        SourceProperties.lenient(collection.schema()).stream()
            .filter(source -> !input.embed().containsKey(source.field()))
            .toList();
    this.waitPolicy = waitPolicy;
    this.storedVectors = new StoredVectors(collection, schemas);
    input.embed().forEach((vector, text) -> columns.add(new EmbeddedColumn(schema, text, vector)));
  }

  /** That of the changes which it takes. */
  public CollectionSchema schema() {
    return schema;
  }

  /** Whether it returns changes as they are. */
  public boolean isIdle() {
    return !input.documents() && columns.isEmpty() && sources.isEmpty() && lenient.isEmpty();
  }

  /** Whether it returns upserts as they are, if all of them have the vectors of these fields. */
  public boolean isIdleWith(Predicate<String> sentFields) {
    return !input.documents()
        && columns.isEmpty()
        && sources.stream().allMatch(this::isVouchedFor)
        && lenient.stream().noneMatch(this::distrustsVectors)
        && Stream.concat(sources.stream(), lenient.stream())
            .map(EmbeddingSource::field)
            .allMatch(sentFields);
  }

  /** For each field that it could not fill, why the model is unavailable. */
  public Map<String, String> lapsed() {
    return Collections.unmodifiableMap(lapsed);
  }

  /** Names the lenient sources for which texts have got no vector since the last call. */
  public Optional<String> takeWarning() {
    if (unfilled.isEmpty()) {
      return Optional.empty();
    }
    String warning =
        ("Some texts of '%s' are written without a new vector in %s, because the model failed or"
                + " is missing; see the node's log. Write them again, or run a backfill")
            .formatted(collection.name(), unfilled);
    unfilled.clear();
    return Optional.of(Printable.of(warning));
  }

  /**
   * For a client: skips a field whose model it lacks, if the collection has several.
   *
   * @param embedder has the node embed texts for a standby field, given a record's id for each text
   */
  public void leaveMissingModelsToNode(
      BiFunction<String, Map<String, RecordId>, Embedded> embedder) {
    node = Optional.of(embedder);
  }

  /** Throws what {@link #complete} would for the faults of a change, and embeds nothing. */
  public void check(Mutation change) {
    checkColumns(change);
    if (input.documents()) {
      new DocumentBatch(collection, calls(chunkField()).counter())
          .add(stored(withStandIns(change)));
    }
  }

  private void checkColumns(Mutation change) {
    if (input.documents() && change instanceof Mutation.Replace) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "Cannot replace chunks in a write of documents; upsert the document, or write records");
    }
    change.check(schema);
    columns.forEach(each -> each.check(change, collection.schema().vectorField(each.vector())));
  }

  /** Gives a document any vectors for its embedded columns, without which it is incomplete. */
  private Mutation withStandIns(Mutation change) {
    Mutation filled = change;
    for (EmbeddedColumn column : columns) {
      float[] any = new float[schema.vectorField(column.vector()).dimension()];
      any[0] = 1;
      Map<String, float[]> vectors = new HashMap<>();
      column.texts(change).forEach(text -> vectors.put(text, any));
      filled = column.fill(filled, vectors);
    }
    return filled;
  }

  /**
   * The changes for the collection. What they take is charged to the present request. The earlier
   * changes of a document that is patched must have been written.
   *
   * @param mostBytes of the chunks of all documents
   * @throws VicinalException before anything is embedded, if a change does not fit or is too large;
   *     {@link ErrorCode#UNAVAILABLE} or {@link ErrorCode#OVERLOADED} if an endpoint fails; {@link
   *     ErrorCode#INVALID_RECORD}, which names the record, if an endpoint refuses a text
   */
  public List<Mutation> complete(List<Mutation> changes, long mostBytes) {
    if (isIdle()) {
      return changes;
    }
    changes.forEach(this::checkColumns);
    embedded = 0;
    List<Mutation> filled = changes;
    for (EmbeddedColumn column : columns) {
      filled = embed(column, filled);
    }
    filled = filled.stream().map(this::stored).toList();
    filled = input.documents() ? chunk(filled, mostBytes) : filled;
    for (EmbeddingSource source : lenient) {
      if (distrustsVectors(source)) {
        filled =
            new SentVectors(collection, source)
                .withoutStale(filled, texts -> embedAgain(source.field(), texts));
      }
    }
    return embedSources(filled);
  }

  /** A patch by filter, with the vectors of the sources that it changes. Throws as the above. */
  public RecordPatch complete(RecordPatch patch) {
    patch.check(schema);
    embedded = 0;
    Mutation.Partial filled =
        (Mutation.Partial) embedSources(List.of(patch.forRecord(MATCHED))).get(0);
    return new RecordPatch(
        filled.changes().vectors(), patch.sparseVectors(), patch.attributes(), filled.removed());
  }

  /** The vectors that upserts of some texts would get in one field. Throws as the above. */
  public SourceTexts.Answer vectorsOf(SourceTexts texts) {
    VectorField field = schema.vectorField(texts.field());
    EmbeddingSource source = SourceProperties.find(schema, field.name()).orElse(null);
    if (source == null) {
      // A lenient source can be unset under a running writer.
      return new SourceTexts.Answer(
          Collections.nCopies(texts.records().size(), new float[0]), null, false);
    }
    // As floats, and as JSON.
    RequestMeter.current().take(32L * field.dimension() * texts.records().size());
    List<Mutation> upserts = new ArrayList<>();
    for (SourceTexts.Text each : texts.records()) {
      RecordId id = FillRequest.parseId(schema, each.id());
      upserts.add(
          new Mutation.Upsert(
              new VectorRecord(id, Map.of(), Map.of(source.column(), each.text()))));
    }
    List<Mutation> filled =
        lenient.contains(source)
            ? fillMissing(source, upserts)
            : embed(new EmbeddedColumn(schema, source.column(), source.field()), upserts);
    return new SourceTexts.Answer(
        filled.stream()
            .map(each -> ((Mutation.Upsert) each).record().vectors().get(source.field()))
            .map(vector -> vector == null ? new float[0] : vector.toArray())
            .toList(),
        takeWarning().orElse(null),
        !lapsed.containsKey(source.field()));
  }

  private List<Mutation> embedSources(List<Mutation> changes) {
    List<Mutation> filled = changes;
    for (EmbeddingSource source : sources) {
      SentVectors sent = new SentVectors(collection, source);
      filled = filled.stream().map(sent::withoutInherited).toList();
      if (!isVouchedFor(source)) {
        filled = filled.stream().map(sent::withoutUnproven).toList();
      }
      EmbeddedColumn column = new EmbeddedColumn(schema, source.column(), source.field());
      if (!isLeftToNode(column, filled)) {
        filled = embed(column, filled);
      }
    }
    for (EmbeddingSource source : lenient) {
      filled = fillMissing(source, filled);
      if (FieldSuccession.isStandby(collection.schema(), source.field())) {
        filled = withoutFormerVectors(source, filled);
      }
    }
    return filled;
  }

  private boolean distrustsVectors(EmbeddingSource source) {
    return new StaleVectors(collection, source).isStandby() && !isVouchedFor(source);
  }

  /** Embeds the texts whose sent vectors a standby field distrusts. */
  private Embedded embedAgain(String field, Map<String, RecordId> idsByText) {
    if (idsByText.isEmpty() || !hasModel(field)) {
      return node.map(each -> each.apply(field, idsByText)).orElse(new Embedded(Map.of(), false));
    }
    if (collection.schema().vectorField(field).nullable()) {
      // The sent vectors are discarded, and fillMissing then embeds the texts or warns.
      return new Embedded(Map.of(), true);
    }
    chargeVectors(field, idsByText.size());
    Map<String, float[]> vectors = embedMissing(field, List.copyOf(idsByText.keySet())).vectors();
    embedded += vectors.size();
    return new Embedded(vectors, true);
  }

  /**
   * Has each patch whose text got no vector remove the stored one, even if the model is missing.
   */
  private List<Mutation> withoutFormerVectors(EmbeddingSource source, List<Mutation> changes) {
    changes.stream()
        .flatMap(new SentVectors(collection, source)::rewritten)
        .filter(record -> !record.vectors().containsKey(source.field()))
        .map(VectorRecord::id)
        .forEach(new StaleVectors(collection, source)::checkUnembedded);
    EmbeddedColumn column =
        new EmbeddedColumn(collection.schema(), source.column(), source.field());
    return changes.stream().map(change -> column.fill(change, Map.of())).toList();
  }

  private boolean isLeftToNode(EmbeddedColumn column, List<Mutation> changes) {
    return node.isPresent()
        && FieldSuccession.mayLeaveToNode(collection.schema(), column.vector())
        && changes.stream().flatMap(column::texts).findAny().isPresent()
        && !hasModel(column.vector());
  }

  /** Keeps the vectors that were sent. A text that the model fails on gets no vector. */
  private List<Mutation> fillMissing(EmbeddingSource source, List<Mutation> changes) {
    SentVectors sent = new SentVectors(collection, source);
    EmbeddedColumn column =
        new EmbeddedColumn(collection.schema(), source.column(), source.field());
    List<Mutation> own =
        changes.stream().map(each -> sent.tryWithoutInherited(each).orElse(each)).toList();
    List<String> missing = chargedTexts(column, own);
    if (!missing.isEmpty() && !hasModel(source.field())) {
      unfilled.add(source.field());
      return changes;
    }
    TextVectors result =
        missing.isEmpty() ? new TextVectors() : embedMissing(source.field(), missing);
    embedded += result.vectors().size();
    if (!result.refusals().isEmpty()) {
      unfilled.add(source.field());
      warnOfUnembedded(column, own, result.refusals());
    }
    return own.stream().map(change -> column.fill(change, result.vectors())).toList();
  }

  /** Where a text without a vector would be refused, an outage fails with its retryable error. */
  private TextVectors embedMissing(String field, List<String> texts) {
    return FieldSuccession.isStandby(collection.schema(), field)
            && !collection.schema().vectorField(field).nullable()
        ? calls(field).embedPastRefusals(texts, embedded)
        : calls(field).embedLeniently(texts, embedded);
  }

  /** Each such batch is logged, because its writer gets no error. */
  private void warnOfUnembedded(
      EmbeddedColumn column, List<Mutation> changes, Map<String, String> reasons) {
    List<Mutation> unembedded =
        changes.stream().filter(each -> column.texts(each).anyMatch(reasons::containsKey)).toList();
    logger.warn(
        "collection '{}': {} of a batch's changes, from record {} on, get no '{}' for their '{}'."
            + " Write them again, or start a backfill of the field. The cause: {}",
        collection.name(),
        unembedded.size(),
        Printable.of(unembedded.get(0).id().toString()),
        Printable.of(column.vector()),
        Printable.of(column.text()),
        Printable.of(reasons.values().iterator().next()));
  }

  private boolean hasModel(String field) {
    if (!lapsed.containsKey(field)) {
      try {
        EmbeddingCalls unused = calls(field);
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.INVALID_CONFIGURATION && e.code() != ErrorCode.INVALID_ARGUMENT) {
          throw e;
        }
        lapsed.put(field, String.valueOf(e.getMessage()));
      }
    }
    return !lapsed.containsKey(field);
  }

  /** Whether the vectors of a field were just made of their texts, or the writer says so. */
  private boolean isVouchedFor(EmbeddingSource source) {
    if (input.documents()) {
      Chunking chunking = Chunking.in(collection.schema()).orElseThrow();
      if (chunking.text().equals(source.column())) {
        // Any other vector is that of the whole document.
        return chunking.vector().equals(source.field());
      }
    }

    return input.embed().containsKey(source.field()) || input.models().containsKey(source.field());
  }

  private Mutation stored(Mutation change) {
    if (input.unstored().isEmpty() || !(change instanceof Mutation.Upsert upsert)) {
      return change;
    }
    Map<String, Object> attributes = new HashMap<>(upsert.record().attributes());
    attributes.keySet().removeAll(input.unstored());
    return new Mutation.Upsert(upsert.record().withAttributes(attributes), upsert.condition());
  }

  /** The texts that need a vector, whose room is charged to the request. */
  private List<String> chargedTexts(EmbeddedColumn column, List<Mutation> changes) {
    List<String> texts = changes.stream().flatMap(column::texts).toList();
    chargeVectors(column.vector(), texts.size());
    return texts;
  }

  private void chargeVectors(String field, int count) {
    RequestMeter.current().take(2L * Float.BYTES * schema.vectorField(field).dimension() * count);
  }

  private List<Mutation> embed(EmbeddedColumn column, List<Mutation> changes) {
    TextVectors result = embed(column.vector(), changes, chargedTexts(column, changes));
    for (Mutation change : changes) {
      Optional<VicinalException> refusal =
          result.refusal("record " + change.id(), column.texts(change).toList());
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
    return changes.stream().map(change -> column.fill(change, result.vectors())).toList();
  }

  private TextVectors embed(String field, List<? extends Mutation> changes, List<String> texts) {
    TextVectors result = storedVectors.find(field, changes, texts);
    List<String> missing =
        texts.stream().filter(text -> !result.vectors().containsKey(text)).toList();
    if (!missing.isEmpty()) {
      TextVectors computed = calls(field).embed(missing, embedded);
      embedded += computed.vectors().size();
      result.addAll(computed);
    }
    return result;
  }

  private List<Mutation> chunk(List<Mutation> documents, long mostBytes) {
    DocumentBatch batch = new DocumentBatch(collection, calls(chunkField()).counter());
    RequestMeter meter = RequestMeter.current();
    // Holds the room of the write, which would else be refused after minutes of embedding.
    try (RequestMeter ofWrite = meter.part()) {
      for (Mutation document : documents) {
        long before = batch.bytes();
        batch.add(document);
        requireWithin(batch, mostBytes);
        meter.take(batch.bytes() - before);
        ofWrite.take(2 * (batch.bytes() - before));
        waitPolicy.proceed();
      }
      List<String> texts = batch.missingTexts();
      meter.take(CHUNK_OVERHEAD * texts.size());
      batch.supply(embed(chunkField(), batch.drafts(), texts));
      return List.copyOf(batch.replacements());
    }
  }

  private static void requireWithin(DocumentBatch batch, long mostBytes) {
    if (batch.bytes() > mostBytes) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "Cannot write documents whose chunks have more than %d bytes; send fewer at a time"
              .formatted(mostBytes));
    }
  }

  private String chunkField() {
    return Chunking.in(collection.schema()).orElseThrow().vector();
  }

  private EmbeddingCalls calls(String field) {
    return calls.computeIfAbsent(field, any -> new EmbeddingCalls(models.apply(field), waitPolicy));
  }
}
