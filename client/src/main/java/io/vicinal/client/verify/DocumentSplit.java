package io.vicinal.client.verify;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.Chunk;
import io.vicinal.api.internal.document.Chunker;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.rules.ChunkDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Splits the rows of a source of documents as a writer does, so that chunks can be compared. */
public final class DocumentSplit {
  private final CollectionSchema schema;
  private final Chunking chunking;
  private final DocumentKey key;
  private final Chunker chunker;

  /** The counter must be that of the model of the chunks. */
  public DocumentSplit(CollectionSchema schema, TokenCounter counter) {
    this.schema = schema;
    this.chunking = Chunking.in(schema).orElseThrow();
    this.key = DocumentKey.of(schema);
    this.chunker = new Chunker(chunking, counter);
  }

  /**
   * The columns that the split adds to a source; none unless the source has a row for each
   * document.
   *
   * @param given the collection's columns that the source has
   * @throws VicinalException if documents lack their text, or have a column of chunks
   */
  public static List<String> addedColumns(CollectionSchema schema, Set<String> given) {
    Chunking chunking = Chunking.in(schema).orElse(null);
    if (chunking == null || given.contains(DocumentKey.of(schema).chunkColumn().name())) {
      return List.of();
    }
    List<String> added = new ArrayList<>(List.of(DocumentKey.of(schema).chunkColumn().name()));
    chunking.start().ifPresent(added::add);
    chunking.end().ifPresent(added::add);
    List<String> ofChunks = new ArrayList<>(added);
    ofChunks.add(chunking.vector());
    if (ChunkDigest.hasColumn(schema)) {
      ofChunks.add(Chunking.DIGEST);
    }
    if (!given.contains(chunking.text()) || !Collections.disjoint(given, ofChunks)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot verify: the source has the columns %s; expected documents with '%s' and none of"
                  + " %s, or one row for each chunk with '%s'")
              .formatted(new TreeSet<>(given), chunking.text(), ofChunks, added.get(0)));
    }
    return Collections.unmodifiableList(added);
  }

  /**
   * For each chunk of a text, the added columns and the text column, which is absent if null.
   *
   * @param document its key, for the error if no writer would take so long a text
   */
  public List<Map<String, Object>> columnsOfChunks(Object document, @Nullable String text) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (Chunk chunk : chunker.stored(document, text, schema.vectorField(chunking.vector()))) {
      Map<String, Object> values = new HashMap<>();
      put(values, key.chunkColumn(), all.size());
      chunking.start().ifPresent(name -> put(values, schema.attribute(name), chunk.start()));
      chunking.end().ifPresent(name -> put(values, schema.attribute(name), chunk.end()));
      if (text != null) {
        values.put(chunking.text(), chunk.text());
      }
      all.add(values);
    }
    return all;
  }

  /** The chunks of a document, without their embeddings. */
  public List<VectorRecord> chunks(VectorRecord document) {
    List<VectorRecord> chunks = new ArrayList<>();
    for (Map<String, Object> own :
        columnsOfChunks(document.id(), (String) document.attributes().get(chunking.text()))) {
      RecordId id = key.chunk(document.id(), chunks.size());
      Map<String, Object> attributes = new HashMap<>(document.attributes());
      attributes.putAll(own);
      List<Object> keyValues = schema.key().values(id);
      for (int i = 0; i < keyValues.size(); i++) {
        attributes.put(schema.key().names().get(i), keyValues.get(i));
      }
      chunks.add(new VectorRecord(id, document.vectors(), document.sparseVectors(), attributes));
    }
    return chunks;
  }

  private static void put(Map<String, Object> values, Attribute column, int value) {
    values.put(
        column.name(), column.type() == ScalarType.INT32 ? (Object) value : (Object) (long) value);
  }
}
