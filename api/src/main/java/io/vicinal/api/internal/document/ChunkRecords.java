package io.vicinal.api.internal.document;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.HeapSize;
import io.vicinal.api.internal.ReplaceRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the records of a document's chunks, each with all columns of the document. Immutable. */
final class ChunkRecords {
  private final CollectionSchema schema;
  private final CollectionSchema documents;
  private final Chunking chunking;
  private final DocumentKey key;
  private final Chunker chunker;
  private final long vectorBytes;

  ChunkRecords(CollectionSchema schema, Chunking chunking, TokenCounter counter) {
    this.schema = schema;
    this.documents = chunking.documents(schema);
    this.chunking = chunking;
    this.key = DocumentKey.of(schema);
    this.chunker = new Chunker(chunking, counter);
    this.vectorBytes =
        Float.BYTES * schema.vectorFields().stream().mapToLong(VectorField::dimension).sum();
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
  Mutation.Replace split(RecordId first, VectorRecord document) {
    refuseOwnVector(document);
    String text = (String) document.attributes().get(chunking.text());
    if (text != null && text.length() > DocumentBatch.MAX_TEXT_LENGTH) {
      throw refusal(
          ErrorCode.TOO_LARGE,
          document.id(),
          "'%s' has %d characters; expected at most %d, so divide the document"
              .formatted(chunking.text(), text.length(), DocumentBatch.MAX_TEXT_LENGTH));
    }
    List<Chunk> chunks = text == null ? List.of() : chunker.split(text);
    if (chunks.isEmpty() && !schema.vectorField(chunking.vector()).nullable()) {
      return new Mutation.Replace(first, List.of(), ReplaceRules.version(documents, document));
    }
    // A document without a text keeps its other columns in one chunk that has no vector.
    List<Chunk> parts = chunks.isEmpty() ? List.of(new Chunk("", 0, 0)) : chunks;
    return Mutation.Replace.by(
        limited(document.id(), parts.size(), i -> record(document, i, parts.get(i))));
  }

  /** Refuses chunks that were cut elsewhere, unless they will fit once they have their vectors. */
  Mutation.Replace checkedDraft(Mutation.Replace draft) {
    draft.chunks().forEach(this::refuseOwnVector);
    float[] ones = new float[schema.vectorField(chunking.vector()).dimension()];
    Arrays.fill(ones, 1);
    DenseVector standIn = DenseVector.of(ones);
    embedded(draft, text -> standIn).check(schema);
    limited(key.document(draft.id()), draft.chunks().size(), draft.chunks()::get);
    return draft;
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
  Optional<Mutation.Replace> patch(
      RecordId first, List<VectorRecord> present, Mutation.Partial patch) {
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
    List<VectorRecord> chunks =
        limited(
            patch.id(), present.size(), i -> patched(present.get(i).id(), present.get(i), patch));
    return Optional.of(Mutation.Replace.by(chunks));
  }

  /** The vector of a chunk follows its text alone, so a patch does not remove it. */
  private VectorRecord patched(RecordId id, VectorRecord record, Mutation.Partial patch) {
    Set<String> removed = new HashSet<>(patch.removed());
    removed.remove(chunking.vector());
    VectorRecord changes = patch.changes();
    return new VectorRecord(
        id,
        merged(record.vectors(), changes.vectors(), removed),
        merged(record.sparseVectors(), changes.sparseVectors(), removed),
        merged(record.attributes(), changes.attributes(), removed));
  }

  private static <T> Map<String, T> merged(
      Map<String, T> old, Map<String, T> changes, Set<String> removed) {
    Map<String, T> merged = new LinkedHashMap<>(old);
    merged.putAll(changes);
    merged.keySet().removeAll(removed);
    return merged;
  }

  /** What tells whether a stored chunk's vector can be used again. */
  Projection reusableFields() {
    return Projection.of(
        Stream.of(
                Stream.of(chunking.text(), chunking.vector()),
                chunking.start().stream(),
                chunking.end().stream())
            .flatMap(names -> names)
            .toArray(String[]::new));
  }

  /**
   * Whether its text no longer fits its offsets: a plain upsert may have kept the former vector.
   */
  boolean wasEdited(VectorRecord chunk) {
    Map<String, Object> values = chunk.attributes();
    return values.get(chunking.text()) instanceof String text
        && chunking.start().map(values::get).orElse(null) instanceof Number start
        && chunking.end().map(values::get).orElse(null) instanceof Number end
        && end.longValue() - start.longValue() != text.codePointCount(0, text.length());
  }

  /** The text of a chunk that is still to get its vector. */
  Optional<String> unembeddedText(VectorRecord chunk) {
    return Optional.ofNullable((String) chunk.attributes().get(chunking.text()))
        .filter(text -> !text.isBlank() && !chunk.vectors().containsKey(chunking.vector()));
  }

  /** A draft whose chunks have the vectors of their texts. */
  Mutation.Replace embedded(
      Mutation.Replace draft, Function<String, @Nullable DenseVector> vectors) {
    List<VectorRecord> chunks = new ArrayList<>();
    for (VectorRecord chunk : draft.chunks()) {
      Map<String, DenseVector> all = new HashMap<>(chunk.vectors());
      unembeddedText(chunk).map(vectors).ifPresent(vector -> all.put(chunking.vector(), vector));
      chunks.add(new VectorRecord(chunk.id(), all, chunk.sparseVectors(), chunk.attributes()));
    }
    return new Mutation.Replace(draft.id(), chunks, draft.version());
  }

  /** About the bytes of its rows; each has room for all vectors. */
  long bytes(Mutation.Replace draft) {
    return vectorBytes + draft.chunks().stream().mapToLong(this::bytes).sum();
  }

  private long bytes(VectorRecord chunk) {
    long bytes = vectorBytes + 2 * bytes(chunk.id().toString());
    for (SparseVector vector : chunk.sparseVectors().values()) {
      bytes += (long) (Integer.BYTES + Float.BYTES) * vector.size();
    }
    for (Object value : chunk.attributes().values()) {
      bytes += value instanceof String text ? bytes(text) : HeapSize.ofValue(value);
    }
    return bytes;
  }

  private static long bytes(String text) {
    return (long) Integer.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Makes chunks until they pass the limit; all of them could have terabytes. */
  private List<VectorRecord> limited(
      RecordId document, int count, IntFunction<VectorRecord> chunk) {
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
    return chunks;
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

  private static VicinalException refusal(ErrorCode code, RecordId document, String why) {
    return new VicinalException(code, "Cannot write document " + document + ": " + why);
  }
}
