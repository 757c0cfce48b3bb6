package io.vicinal.api;

import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.ChunkingProperties;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says how the documents of a collection become its records. The collection keeps it in the
 * properties {@code chunking.*}, so that every writer makes the same chunks. It needs a {@link
 * DocumentKey}.
 *
 * @param text the string column that has the text of a document, and then that of each chunk
 * @param vector the field that gets the embedding of a chunk
 * @param start the integer column that gets the offset of a chunk in its document, in code points
 * @param end the one that gets the offset after the chunk
 * @param tokens the most tokens of a chunk, from {@value #MIN_TOKENS}; never more than the model
 *     reads
 * @param overlap the most tokens that a chunk repeats where a paragraph is cut; never more than
 *     half a chunk. An eighth of one if empty
 */
public record Chunking(
    String text,
    String vector,
    Optional<String> start,
    Optional<String> end,
    int tokens,
    OptionalInt overlap) {
  /** The fewest {@link #tokens}. */
  public static final int MIN_TOKENS = 16;

  /** The {@link #tokens} unless they are set. */
  public static final int DEFAULT_TOKENS = 512;

  /**
   * The name of the int64 column that ties a chunk's vector to its text and its model. Without it,
   * a new version of a document has all its chunks embedded.
   */
  public static final String DIGEST = ChunkDigest.COLUMN;

  /** Refuses sizes outside their ranges. */
  public Chunking {
    if (tokens < MIN_TOKENS || overlap.orElse(0) < 0 || overlap.orElse(0) > tokens / 2) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot chunk documents: 'chunking.tokens' is %d and 'chunking.overlap' %d; expected %d"
                  + " or more, and 0 to half of these")
              .formatted(tokens, overlap.orElse(tokens / 8), MIN_TOKENS));
    }
  }

  /** Chunks of the default size, without offsets. */
  public static Chunking of(String text, String vector) {
    return new Chunking(
        text, vector, Optional.empty(), Optional.empty(), DEFAULT_TOKENS, OptionalInt.empty());
  }

  /**
   * That of a collection; empty without the property {@code chunking.text}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if its properties or its key are
   *     wrong
   */
  public static Optional<Chunking> in(CollectionSchema schema) {
    return ChunkingProperties.read(schema);
  }

  /** The same with the columns of the offsets. */
  public Chunking withOffsets(String startColumn, String endColumn) {
    return new Chunking(
        text, vector, Optional.of(startColumn), Optional.of(endColumn), tokens, overlap);
  }

  /** The same with another size and overlap. */
  public Chunking withTokens(int size, int repeated) {
    return new Chunking(text, vector, start, end, size, OptionalInt.of(repeated));
  }

  /**
   * A schema of chunks, with this in its properties.
   *
   * @throws VicinalException as {@link #in} does
   */
  public CollectionSchema applyTo(CollectionSchema chunks) {
    return ChunkingProperties.write(this, chunks);
  }

  /**
   * The schema of the documents whose chunks have that one. It lacks the number, the offsets and
   * the digest of a chunk, and its {@link #vector} is nullable, since documents come without it.
   */
  public CollectionSchema documents(CollectionSchema chunks) {
    DocumentKey key = DocumentKey.of(chunks);
    Set<String> ofChunks = new HashSet<>(Set.of(key.chunkColumn().name()));
    start.ifPresent(ofChunks::add);
    end.ifPresent(ofChunks::add);
    if (ChunkDigest.hasColumn(chunks)) {
      ofChunks.add(DIGEST);
    }
    List<TableColumn> columns = new ArrayList<>(chunks.columns());
    columns.removeIf(column -> ofChunks.contains(column.name()));
    columns.replaceAll(
        column -> column.name().equals(vector) ? ((VectorField) column).asNullable() : column);
    Map<String, String> properties = new HashMap<>(chunks.layout().properties());
    properties.keySet().removeIf(ChunkingProperties::isSetting);
    return table(columns, key.ofDocuments().names(), chunks, properties);
  }

  /**
   * The schema of the chunks of documents that have that one, for whoever creates a collection. The
   * number of a chunk and its offsets become the last columns.
   *
   * @param number the name of the column that numbers the chunks
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if documents have a column of one
   *     of these names, or a partition key outside their key
   */
  public CollectionSchema chunks(CollectionSchema documents, String number) {
    List<TableColumn> columns = new ArrayList<>(documents.columns());
    Stream.concat(Stream.of(number), Stream.concat(start.stream(), end.stream()))
        .forEach(name -> columns.add(new Attribute(name, ScalarType.INT32)));
    List<String> key = new ArrayList<>(documents.key().names());
    String partitionKey = documents.partitionKey().orElse(key.get(key.size() - 1));
    key.add(number);
    return applyTo(
        table(columns, key, documents, documents.layout().properties())
            .withPartitionKey(partitionKey));
  }

  /**
   * A schema of chunks with the column {@value #DIGEST} as its last. {@link
   * VectorDatabase#createCollection} adds it by itself; a staged collection has only what it
   * declares.
   */
  public static CollectionSchema withDigests(CollectionSchema chunks) {
    return chunks.withAttributes(List.of(new Attribute(DIGEST, ScalarType.INT64)));
  }

  /** A table with the version field, the partition key and the comments of another. */
  private static CollectionSchema table(
      List<TableColumn> columns,
      List<String> key,
      CollectionSchema like,
      Map<String, String> properties) {
    CollectionSchema table = CollectionSchema.ofTable(columns, key);
    Map<String, String> comments = new HashMap<>(like.layout().comments());
    comments.keySet().retainAll(table.layout().order());
    table =
        table.withLayout(
            new TableLayout(
                table.key(), table.layout().order(), comments, properties, like.partitionKey()));
    return like.versionField().map(table::withVersionField).orElse(table);
  }
}
