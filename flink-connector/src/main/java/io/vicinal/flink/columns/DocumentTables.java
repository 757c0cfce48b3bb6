package io.vicinal.flink.columns;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.ChunkingProperties;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;

/** Tells a table of documents from a table of their chunks, by its primary key. */
public final class DocumentTables {
  private static final String TEXT = "documents.text";

  private DocumentTables() {}

  /**
   * The schema of a collection's documents, from which a converter can tell their {@link #text}.
   */
  public static CollectionSchema withText(CollectionSchema documents, CollectionSchema collection) {
    Optional<String> text = chunking(collection).map(Chunking::text);
    return SchemaChange.applyAll(documents, List.of(new SchemaChange.SetProperty(TEXT, text)));
  }

  /** The column that is chunked, if the schema is one of {@link #withText}. */
  static Optional<String> text(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(TEXT));
  }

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
