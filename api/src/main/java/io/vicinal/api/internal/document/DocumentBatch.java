package io.vicinal.api.internal.document;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.ChunkRecords.Draft;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ReplaceRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Turns changes of documents into {@linkplain Mutation.Replace replacements} of their chunks. For
 * one thread, and one batch:
 *
 * <ol>
 *   <li>{@link #add} each change.
 *   <li>Embed the {@link #missingTexts}, and pass their vectors to {@link #supply}.
 *   <li>If there are {@link #refusals}, set those changes aside, and repeat from step 2 with the
 *       batch {@link #without} them.
 *   <li>Write the {@link #replacements}.
 * </ol>
 *
 * <p>A step that fails may be repeated. A chunk whose text a stored chunk of its document has gets
 * that one's vector if its {@code ChunkDigest} fits, which is right however old it is. But a patch
 * or a merge builds on the stored chunks, so earlier changes of its document must have been
 * committed.
 */
public final class DocumentBatch {
  /** The most characters of a document. */
  public static final int MAX_TEXT_LENGTH = 16 << 20;

  /** The most bytes of the chunks of a document, which must fit one message of 64 MiB. */
  public static final long MAX_DOCUMENT_BYTES = 60 << 20;

  /** So many documents are named in one filter. */
  private static final int DOCUMENTS_PER_SCAN = 256;

  /** Reads the chunks that a collection has, linearizably and in the schema of the batch. */
  public interface StoredChunks {
    /** Passes on each chunk that the request finds. */
    void scan(ScanRequest request, Consumer<VectorRecord> each);

    /** Those behind a handle. */
    static StoredChunks of(VectorCollection collection) {
      return (request, each) -> {
        try (RecordCursor cursor =
            collection.reading(ReadOptions.of(ReadLevel.LINEARIZABLE)).scan(request)) {
          cursor.forEachRemaining(each);
        }
      };
    }
  }

  /** A change as it was added, and the texts that it brings for the model. */
  private record Added(Mutation change, List<String> texts) {}

  private final String collection;
  private final TokenCounter counter;
  private final StoredChunks stored;
  private final CollectionSchema schema;
  private final Chunking chunking;
  private final ChunkRecords records;

  /** Their chunks lack the vectors that {@link #vectors} has or is to get. */
  private final List<Mutation.Replace> drafts = new ArrayList<>();

  private final Set<String> missing = new LinkedHashSet<>();
  private final Map<String, DenseVector> vectors = new HashMap<>();
  private final Set<RecordId> unread = new LinkedHashSet<>();
  private long bytes;

  /** By their numbers, which count the calls that added them, from 0. */
  private final SortedMap<Integer, Added> added = new TreeMap<>();

  /** Patches that were valid only after a change that has been left out, by their numbers. */
  private final SortedMap<Integer, VicinalException> orphans = new TreeMap<>();

  private final TextVectors refused = new TextVectors();
  private int nextNumber;

  /**
   * A batch for a collection that has a {@link Chunking}.
   *
   * @param counter of the writer's model. If the field of the chunks has a source with another
   *     model, no text is missing, and the node embeds the chunks
   */
  public DocumentBatch(VectorCollection collection, TokenCounter counter) {
    this(collection.name(), collection.schema(), StoredChunks.of(collection), counter);
  }

  /** The same for a writer whose batch may outlive a connection. */
  public DocumentBatch(
      String collection, CollectionSchema schema, StoredChunks stored, TokenCounter counter) {
    this.collection = collection;
    this.stored = stored;
    this.counter = counter;
    this.schema = schema;
    this.chunking =
        Chunking.in(schema)
            .orElseThrow(() ->
                new VicinalException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Cannot write documents to '%s'; set its property '%s' to the text's column"
                        .formatted(collection, ChunkingProperties.TEXT)));
    this.records = new ChunkRecords(schema, chunking, counter);
  }

  /**
   * Adds a change in the schema of the {@linkplain Chunking#documents documents}. A patch that
   * brings the text inserts an absent document, which cannot be told from one without chunks.
   *
   * @return false for a patch that changes nothing; it gets no replacement
   * @throws VicinalException as {@link Mutation#check} does; {@link ErrorCode#TOO_LARGE} beyond
   *     {@link #MAX_TEXT_LENGTH} or {@link #MAX_DOCUMENT_BYTES}; {@link ErrorCode#INVALID_RECORD}
   *     for a condition, or a vector of its own. The batch stays as it was
   */
  public boolean add(Mutation change) {
    RecordId first = records.check(change);
    Optional<Draft> draft;
    if (change instanceof Mutation.Upsert upsert) {
      draft = Optional.of(records.split(first, upsert.record()));
    } else if (change instanceof Mutation.Partial patch) {
      draft = patch(first, patch);
    } else {
      draft = Optional.of(records.removal(first, ((Mutation.Delete) change).version()));
    }
    added.put(nextNumber++, new Added(change, draft.map(this::add).orElse(List.of())));
    return draft.isPresent();
  }

  /**
   * Adds a document that its author has cut. The chunks lack only the vectors of their texts.
   *
   * @throws VicinalException as {@link #add} does
   */
  public void addChunks(Mutation.Replace chunks) {
    List<String> texts = add(records.checkedDraft(chunks));
    added.put(nextNumber++, new Added(chunks, texts));
  }

  /** Returns the texts of the draft that have no vector yet; none if it keeps the vectors. */
  private List<String> add(Draft measured) {
    Mutation.Replace draft = measured.replacement();
    drafts.add(draft);
    bytes += measured.bytes();
    if (records.keepsVectors(draft)) {
      return List.of();
    }
    List<String> texts =
        draft.chunks().stream()
            .flatMap(chunk -> records.unembeddedText(chunk).stream())
            .filter(text -> !vectors.containsKey(text))
            .toList();
    for (String text : texts) {
      if (!refused.refusals().containsKey(text)) {
        missing.add(text);
        unread.add(draft.id());
      }
    }
    return texts;
  }

  /** A removal without a version is never outdated. */
  private boolean isOutdated(Mutation.Replace change, VectorRecord present) {
    long absent = change.chunks().isEmpty() ? Long.MAX_VALUE : Long.MIN_VALUE;
    return ReplaceRules.version(schema, change).orElse(absent)
        < ReplaceRules.version(schema, present).orElse(Long.MIN_VALUE);
  }

  /** Builds on the chunks that a document has after the drafts so far. */
  private Optional<Draft> patch(RecordId first, Mutation.Partial patch) {
    List<VectorRecord> chunks = new ArrayList<>();
    read(List.of(first), Projection.ALL, chunks::add);
    for (Mutation.Replace draft : drafts) {
      if (draft.id().equals(first) && (chunks.isEmpty() || !isOutdated(draft, chunks.get(0)))) {
        chunks = draft.chunks();
      }
    }
    boolean isAbsent = chunks.isEmpty();
    return records
        .patch(first, chunks, patch)
        .map(draft -> {
          Draft inheriting = records.inheriting(draft, patch);
          // Offsets that cannot be null would keep the shard from inserting the document.
          return isAbsent && !ReplaceRules.inserts(schema, inheriting.replacement().inherited())
              ? draft
              : inheriting;
        });
  }

  /** The replacements without the vectors that they are yet to get. */
  public List<Mutation.Replace> drafts() {
    return List.copyOf(drafts);
  }

  /** About the bytes of the replacements on the wire. */
  public long bytes() {
    return bytes;
  }

  /** The texts that need a vector, each once. It reads the stored chunks of the documents. */
  public List<String> missingTexts() {
    while (!unread.isEmpty()) {
      List<RecordId> some = unread.stream().limit(DOCUMENTS_PER_SCAN).toList();
      records
          .reusableFields()
          .ifPresentOrElse(
              fields -> read(some, fields, this::reuse),
              () -> MissingDigests.log(collection, schema));
      some.forEach(unread::remove);
    }
    return List.copyOf(missing);
  }

  private void read(List<RecordId> documents, Projection fields, Consumer<VectorRecord> each) {
    Set<RecordId> wanted = Set.copyOf(documents);
    ScanRequest scan = ScanRequest.ALL.where(records.key().around(documents)).returning(fields);
    stored.scan(
        scan,
        chunk -> {
          if (wanted.contains(DocumentKey.first(chunk.id()))) {
            each.accept(chunk);
          }
        });
  }

  private void reuse(VectorRecord chunk) {
    DenseVector vector = chunk.vectors().get(chunking.vector());
    if (vector != null
        && chunk.attributes().get(chunking.text()) instanceof String text
        && missing.contains(text)
        && records.isEmbedding(chunk, text, vector)) {
      missing.remove(text);
      vectors.put(text, vector);
    }
  }

  /** Takes the vectors of some of the {@link #missingTexts}, in their order. */
  public void supply(List<String> texts, List<float[]> embedded) {
    supply(TextVectors.of(texts, same -> embedded));
  }

  /** Takes what a model has made of some of the {@link #missingTexts}. */
  public void supply(TextVectors result) {
    result.vectors().forEach((text, vector) -> vectors.put(text, DenseVector.of(vector)));
    result.refusals().forEach(refused::refuse);
    result.vectors().keySet().forEach(missing::remove);
    result.refusals().keySet().forEach(missing::remove);
  }

  /**
   * The errors of the changes that cannot be written because an endpoint refuses a text.
   *
   * @return by the number of each change: the first one that was added has 0
   */
  public SortedMap<Integer, VicinalException> refusals() {
    SortedMap<Integer, VicinalException> errors = new TreeMap<>(orphans);
    if (!refused.refusals().isEmpty()) {
      added.forEach((number, each) ->
          refused
              .refusal("document " + documentOf(each.change()), each.texts())
              .ifPresent(error -> errors.put(number, error)));
    }
    return errors;
  }

  private RecordId documentOf(Mutation change) {
    return change instanceof Mutation.Replace ? records.key().document(change.id()) : change.id();
  }

  /**
   * The batch as if some changes had never been added. The others keep their numbers and vectors,
   * and patches are built anew. This batch stays as it is.
   */
  public DocumentBatch without(IntPredicate numbers) {
    DocumentBatch rest = new DocumentBatch(collection, schema, stored, counter);
    rest.vectors.putAll(vectors);
    rest.refused.addAll(refused);
    rest.orphans.putAll(orphans);
    rest.orphans.keySet().removeIf(numbers::test);
    added.forEach((number, each) -> {
      if (!numbers.test(number)) {
        rest.addAgain(number, each.change());
      }
    });
    rest.nextNumber = nextNumber;
    return rest;
  }

  private void addAgain(int number, Mutation change) {
    nextNumber = number;
    try {
      if (change instanceof Mutation.Replace chunks) {
        addChunks(chunks);
      } else {
        add(change);
      }
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.USER || e.code() == ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      orphans.put(number, e);
    }
  }

  /**
   * One for each change that was added, in their order. No text may be missing.
   *
   * @throws VicinalException the first of the {@link #refusals}
   */
  public List<Mutation.Replace> replacements() {
    SortedMap<Integer, VicinalException> errors = refusals();
    if (!errors.isEmpty()) {
      throw errors.values().iterator().next();
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(missing.size() + " texts have no vector yet");
    }
    return drafts.stream().map(draft -> records.embedded(draft, vectors::get)).toList();
  }
}
