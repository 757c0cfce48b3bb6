package io.vicinal.protocol.transaction;

import io.vicinal.protocol.json.Required;

/**
 * A writer of transactions to a collection.
 *
 * @param collection the name of the collection, or of a snapshot
 * @param writer its id
 */
public record WriterReference(String collection, String writer) {
  /** Refuses a JSON object that lacks one of the two. */
  public WriterReference {
    collection = Required.present(collection, "collection");
    writer = Required.present(writer, "writer");
  }
}
