package io.vicinal.api.internal.document;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.api.internal.size.WireSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Makes the records of a document's chunks, each with all columns of the document. Immutable. */
final class ChunkRecords {

  /** A replacement whose chunks may lack their vectors, and about the bytes of its rows. */
  record Draft(Mutation.Replace replacement, long bytes) {}

  private final CollectionSchema schema;
  private final CollectionSchema documents;
  private final Chunking chunking;
  private final DocumentKey key;
  private final Chunker chunker;
  private final Optional<ChunkDigest> digests;
  private final long vectorBytes;

  /** Whether the chunks go without vectors, because their source has another model. */
  private final boolean leavesVectorsToNode;

  ChunkRecords(CollectionSchema schema, Chunking chunking, TokenCounter counter) {
    this.schema = schema;
    this.documents = chunking.documents(schema);
    this.chunking = chunking;
    this.key = DocumentKey.of(schema);
    this.chunker = new Chunker(chunking, counter);
    this.digests =
        Optional.of(new ChunkDigest(schema.vectorField(chunking.vector()), counter.model()))
            .filter(any -> ChunkDigest.hasColumn(schema));
    this.vectorBytes = WireSize.ofVectors(schema);
    this.leavesVectorsToNode =
        !counter.model().isEmpty()
            && EmbeddingSource.in(schema, chunking.vector())
                .filter(source -> !source.hasModel(counter.model()))
                .isPresent();
  }

  DocumentKey key() {
    return key;
  }

  /** Refuses what no document can be changed by, and returns the id of its chunk 0. */
  RecordId check(Mutation change) {
    change.check(documents);
    if (!change.condition().equals(Condition.NONE)) {
      throw refusal(
          ErrorCode.INVALID_RECORD, change.id(), "it has a condition; use a version field instead");
    }
    // Refuses an id that leaves no room for the number of a chunk.
    key.chunk(change.id(), Integer.MAX_VALUE);
    return key.chunk(change.id(), 0);
  }

  /** The chunks of a whole document, without their vectors. */
  Draft split(RecordId first, VectorRecord document) {
    refuseOwnVector(document);
    String text = (String) document.attributes().get(chunking.text());
    List<Chunk> chunks = chunker.stored(document.id(), text, schema.vectorField(chunking.vector()));
    if (chunks.isEmpty()) {
      return removal(first, ReplaceRules.version(documents, document));
    }
    return limited(document.id(), chunks.size(), i -> record(document, i, chunks.get(i)));
  }

  Draft removal(RecordId first, OptionalLong version) {
    return new Draft(new Mutation.Replace(first, List.of(), version), vectorBytes);
  }

  /** Refuses chunks that were cut elsewhere, unless they will fit once they have their vectors. */
  Draft checkedDraft(Mutation.Replace draft) {
    draft.chunks().forEach(this::refuseOwnVector);
    draft.chunks().forEach(this::refuseOwnDigest);
    float[] ones = new float[schema.vectorField(chunking.vector()).dimension()];
    Arrays.fill(ones, 1);
    DenseVector standIn = DenseVector.of(ones);
    embedded(draft, text -> standIn).check(schema);
    return draft.chunks().isEmpty()
        ? removal(draft.id(), draft.version())
        : limited(key.document(draft.id()), draft.chunks().size(), draft.chunks()::get);
  }

  private VectorRecord record(VectorRecord document, int number, Chunk chunk) {
    Map<String, Object> attributes = new LinkedHashMap<>(document.attributes());
    attributes.replace(chunking.text(), chunk.text());
    chunking.start().ifPresent(column -> attributes.put(column, integer(column, chunk.start())));
    chunking.end().ifPresent(column -> attributes.put(column, integer(column, chunk.end())));
    return new VectorRecord(
        key.chunk(document.id(), number), document.vectors(), document.sparseVectors(), attributes);
  }

  private Object integer(String column, int value) {
    return schema.attribute(column).type() == ScalarType.INT32
        ? (Object) value
        : (Object) (long) value;
  }

  /** What a patch or a merge makes of the present chunks; empty if it changes nothing. */
  Optional<Draft> patch(RecordId first, List<VectorRecord> present, Mutation.Partial patch) {
    refuseOwnVector(patch.changes());
    boolean hasText = patch.fields().contains(chunking.text());
    if (present.isEmpty()) {
      if (!hasText && patch instanceof Mutation.Patch) {
        return Optional.empty();
      }
      if (!hasText && !schema.vectorField(chunking.vector()).nullable()) {
        throw refusal(
            ErrorCode.INVALID_RECORD,
            patch.id(),
            ("a merge without '%s' makes no chunk to keep its columns; send the text first, or"
                    + " make '%s' nullable")
                .formatted(chunking.text(), chunking.vector()));
      }
      documents.check(patch.changes());
      return Optional.of(split(first, patch.changes()));
    }
    if (hasText) {
      Set<String> kept = new HashSet<>(documents.layout().order());
      kept.remove(chunking.vector());
      return Optional.of(split(first, patched(patch.id(), present.get(0).only(kept), patch)));
    }
    return Optional.of(
        limited(
            patch.id(), present.size(), i -> patched(present.get(i).id(), present.get(i), patch)));
  }

  /**
   * Names the columns that a patch leaves alone, so that the shard takes them from the chunks that
   * it has then. The chunks that the draft builds on may have changed, or may never be written.
   */
  Draft inheriting(Draft draft, Mutation.Partial patch) {
    boolean hasText = patch.fields().contains(chunking.text());
    Set<String> inherited = new HashSet<>((hasText ? documents : schema).layout().order());
    inherited.removeAll(patch.fields());
    key.ofDocuments().names().forEach(inherited::remove);
    if (hasText) {
      inherited.remove(chunking.vector());
    } else {
      inherited.add(chunking.vector());
      if (patch instanceof Mutation.Patch) {
        // Without a text it inserts no document.
        inherited.addAll(key.ofDocuments().names());
      }
    }
    Mutation.Replace own = draft.replacement();
    if (own.chunks().isEmpty()) {
      return draft;
    }
    return new Draft(
        new Mutation.Replace(own.id(), own.chunks(), own.version(), inherited), draft.bytes());
  }

  /** The vector of a chunk follows its text alone, so a patch does not remove it. */
  private VectorRecord patched(RecordId id, VectorRecord record, Mutation.Partial patch) {
    Set<String> removed = new HashSet<>(patch.removed());
    removed.remove(chunking.vector());
    VectorRecord changes = patch.changes();
    VectorRecord patched =
        new VectorRecord(
            id,
            merged(record.vectors(), changes.vectors(), removed),
            merged(record.sparseVectors(), changes.sparseVectors(), removed),
            merged(record.attributes(), changes.attributes(), removed));
    // A stored value may be older than the property, and would make the node refuse the batch.
    PlaceholderProperty.check(schema, patched);
    return patched;
  }

  private static <T> Map<String, T> merged(
      Map<String, T> old, Map<String, T> changes, Set<String> removed) {
    Map<String, T> merged = new LinkedHashMap<>(old);
    merged.putAll(changes);
    merged.keySet().removeAll(removed);
    return merged;
  }

  /** What tells whether a stored chunk's vector can be used again; empty if nothing does. */
  Optional<Projection> reusableFields() {
    return digests.map(
        any -> Projection.of(chunking.text(), chunking.vector(), ChunkDigest.COLUMN));
  }

  /** Whether the model has made the vector of a stored chunk of its text. */
  boolean isEmbedding(VectorRecord chunk, String text, DenseVector vector) {
    return chunk.attributes().get(ChunkDigest.COLUMN) instanceof Long digest
        && digest == digests.orElseThrow().of(text, vector.toArray());
  }

  /** The text of a chunk that is still to get its vector. */
  Optional<String> unembeddedText(VectorRecord chunk) {
    return Optional.ofNullable((String) chunk.attributes().get(chunking.text()))
        .filter(text -> !leavesVectorsToNode)
        .filter(text -> !text.isBlank() && !chunk.vectors().containsKey(chunking.vector()));
  }

  /** A draft whose chunks have the vectors of their texts, and their digests. */
  Mutation.Replace embedded(
      Mutation.Replace draft, Function<String, @Nullable DenseVector> vectors) {
    return draft.with(
        draft.chunks().stream()
            .map(chunk ->
                keepsVectors(draft)
                        && unembeddedText(chunk)
                            .filter(text -> vectors.apply(text) != null)
                            .isEmpty()
                    ? withoutEmbedding(chunk)
                    : embedded(chunk, vectors))
            .toList());
  }

  /**
   * Whether a draft is a patch without the text, which leaves each chunk the vector that it has.
   */
  boolean keepsVectors(Mutation.Replace draft) {
    return draft.inherited().contains(chunking.vector());
  }

  private VectorRecord withoutEmbedding(VectorRecord chunk) {
    Map<String, Object> attributes = new LinkedHashMap<>(chunk.attributes());
    // For one null, pandas would round the whole column to floats.
    digests.ifPresent(any -> attributes.putIfAbsent(ChunkDigest.COLUMN, 0L));
    return chunk.withAttributes(attributes);
  }

  private VectorRecord embedded(
      VectorRecord chunk, Function<String, @Nullable DenseVector> vectors) {
    String text = unembeddedText(chunk).orElse(null);
    if (text == null) {
      return withoutEmbedding(chunk);
    }
    DenseVector vector = Objects.requireNonNull(vectors.apply(text));
    Map<String, DenseVector> all = new HashMap<>(chunk.vectors());
    all.put(chunking.vector(), vector);
    Map<String, Object> attributes = new LinkedHashMap<>(chunk.attributes());
    digests.ifPresent(
        digest -> attributes.put(ChunkDigest.COLUMN, digest.of(text, vector.toArray())));
    return new VectorRecord(chunk.id(), all, chunk.sparseVectors(), attributes);
  }

  /** Its row has room for all vectors, and has the key both as its id and as columns. */
  private long bytes(VectorRecord chunk) {
    WireSize size = WireSize.WITH_OFFSETS;
    return vectorBytes + 2 * size.ofId(chunk.id()) + size.ofFields(chunk);
  }

  /** Makes chunks until they pass the limit; all of them could have terabytes. */
  private Draft limited(RecordId document, int count, IntFunction<VectorRecord> chunk) {
    List<VectorRecord> chunks = new ArrayList<>();
    long bytes = vectorBytes;
    for (int i = 0; i < count; i++) {
      chunks.add(chunk.apply(i));
      bytes += bytes(chunks.get(i));
      if (bytes > DocumentBatch.MAX_DOCUMENT_BYTES) {
        throw refusal(
            ErrorCode.TOO_LARGE,
            document,
            ("its %d chunks have more than %d bytes with their vectors and columns; divide the"
                    + " document, leave out long columns, which each chunk repeats, or raise the"
                    + " property 'chunking.tokens'")
                .formatted(count, DocumentBatch.MAX_DOCUMENT_BYTES));
      }
    }
    return new Draft(Mutation.Replace.by(chunks), bytes);
  }

  private void refuseOwnVector(VectorRecord document) {
    if (document.vectors().containsKey(chunking.vector())) {
      throw refusal(
          ErrorCode.INVALID_RECORD,
          document.id(),
          "it has a vector for '%s', which each chunk gets from its text; leave it out"
              .formatted(chunking.vector()));
    }
  }

  /** The column may be the user's own, which a digest must not overwrite. */
  private void refuseOwnDigest(VectorRecord chunk) {
    if (digests.isPresent()
        && chunk.attributes().get(ChunkDigest.COLUMN) instanceof Long given
        && given != 0) {
      throw refusal(
          ErrorCode.INVALID_RECORD,
          key.document(chunk.id()),
          ("a chunk has the value %d for '%s', which is computed from its text and vector; leave it"
                  + " out, or rename the column if it is yours")
              .formatted(given, ChunkDigest.COLUMN));
    }
  }

  private static VicinalException refusal(ErrorCode code, RecordId document, String why) {
    return new VicinalException(code, "Cannot write document " + document + ": " + why);
  }
}
