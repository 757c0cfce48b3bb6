package io.vicinal.flink.columns;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;

/** Tells a table of documents from a table of their chunks, by its primary key. */
public final class DocumentTables {
  private DocumentTables() {}

  /** Whether a collection chunks documents, and a table's key is not that of the chunks. */
  public static boolean isOfDocuments(List<String> key, CollectionSchema collection) {
    return collection.layout().properties().containsKey(ChunkingProperties.TEXT)
        && KeyNames.match(key, collection).isEmpty();
  }

  /** The schema that the rows of a table with that key must fit. */
  public static CollectionSchema rowSchema(List<String> key, CollectionSchema collection) {
    return isOfDocuments(key, collection)
        ? chunking(collection).orElseThrow().documents(collection)
        : collection;
  }

  /**
   * As {@link Chunking#in}.
   *
   * @throws ValidationException if the collection's properties or its key are wrong
   */
  public static Optional<Chunking> chunking(CollectionSchema collection) {
    try {
      return Chunking.in(collection);
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }
}
