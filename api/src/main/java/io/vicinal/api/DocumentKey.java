package io.vicinal.api;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The primary key of a collection whose records are the chunks of documents: the columns that
 * identify a document, and then the number of the chunk. One of the former is the partition key, so
 * a shard has all chunks of a document, and {@linkplain Mutation.Replace replaces} them in one
 * step. Immutable.
 */
public final class DocumentKey {
  private final PrimaryKey ofChunks;
  private final PrimaryKey ofDocuments;

  private DocumentKey(PrimaryKey ofChunks) {
    this.ofChunks = ofChunks;
    this.ofDocuments = new PrimaryKey(ofChunks.columns().subList(0, ofChunks.columns().size() - 1));
  }

  /**
   * The key of a collection.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it has another kind of key
   */
  public static DocumentKey of(CollectionSchema schema) {
    List<String> names = schema.key().names();
    if (!fits(schema)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot keep documents under the primary key %s with %s; expected a collection whose"
                  + " key ends in an int32 or int64 that numbers the chunks, and is partitioned by"
                  + " an earlier column, such as the key (doc, chunk) with the partition key doc")
              .formatted(
                  names,
                  schema
                      .partitionKey()
                      .map(name -> "the partition key '" + name + "'")
                      .orElse("no partition key")));
    }
    for (Attribute column : schema.key().columns()) {
      if (!column.type().isOrdered()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "Cannot identify documents by the binary column '%s'; expected a string or a UUID"
                .formatted(column.name()));
      }
    }
    return new DocumentKey(schema.key());
  }

  /** Whether the key of a collection ends in an integer, and has the partition key before that. */
  public static boolean fits(CollectionSchema schema) {
    if (schema.partitionKey().isEmpty()) {
      return false;
    }
    List<String> names = schema.key().names();
    int last = names.size() - 1;
    AttributeType number = schema.key().columns().get(last).type();
    return (number == ScalarType.INT32 || number == ScalarType.INT64)
        && names.subList(0, last).contains(schema.partitionKey().get());
  }

  /** The columns that identify a document, and make its id. */
  public PrimaryKey ofDocuments() {
    return ofDocuments;
  }

  /** The column with the number of a chunk. */
  public Attribute chunkColumn() {
    return ofChunks.columns().get(ofDocuments.columns().size());
  }

  /** The id of a chunk of a document. */
  public RecordId chunk(RecordId document, int number) {
    List<Object> values = new ArrayList<>(ofDocuments.values(document));
    values.add(chunkColumn().type() == ScalarType.INT32 ? (Object) number : (Object) (long) number);
    return ofChunks.id(values);
  }

  /** The id of the document of a chunk. */
  public RecordId document(RecordId chunk) {
    return ofDocuments.id(ofChunks.values(chunk).subList(0, ofDocuments.columns().size()));
  }

  /** The id of chunk 0 of the same document, whether or not that exists. */
  public static RecordId first(RecordId chunk) {
    String array = chunk.toString();
    return RecordId.of(array.substring(0, array.lastIndexOf(',') + 1) + "0]");
  }

  /**
   * A filter that passes all chunks of the documents of some chunks. If several columns identify a
   * document, it may pass others too.
   */
  public Filter around(Collection<RecordId> chunks) {
    List<List<Object>> keys = chunks.stream().map(ofChunks::values).toList();
    List<Filter> conditions = new ArrayList<>();
    for (int i = 0; i < ofDocuments.columns().size(); i++) {
      int position = i;
      conditions.add(
          new Filter.In(
              FieldReference.of(ofDocuments.names().get(i)),
              keys.stream().map(key -> key.get(position)).distinct().toList()));
    }
    return conditions.size() == 1 ? conditions.get(0) : new Filter.And(conditions);
  }
}
