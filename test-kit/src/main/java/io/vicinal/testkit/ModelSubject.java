package io.vicinal.testkit;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;

/** What a {@link ModelRun} changes and reads: one collection, from its creation on. */
public interface ModelSubject extends AutoCloseable {
  /** The database, after a {@link #reopen} maybe another. */
  VectorDatabase database();

  /** The schema with the properties that this subject needs; the same one unless overridden. */
  default CollectionSchema declare(CollectionSchema schema) {
    return schema;
  }

  /** Creates the collection. */
  VectorCollection create(String name, CollectionSchema schema);

  /** Merges what can be merged; nothing unless overridden. */
  default void compact(String collection) {}

  /** Waits for background work, before the last comparison; nothing unless overridden. */
  default void settle(String collection) {}

  /** Closes the database and opens it again; nothing unless overridden. */
  default void reopen() {}

  /** Ends this subject, and checks what can be checked then. */
  @Override
  void close();
}
