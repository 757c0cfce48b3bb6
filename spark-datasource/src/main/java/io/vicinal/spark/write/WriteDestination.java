package io.vicinal.spark.write;

import io.vicinal.spark.connection.CollectionHandle;

/**
 * Holds the schema in which a job, or every epoch of a stream, writes. It is the one that the write
 * was planned in, until the write's own {@link Evolution} adds columns. Thread safe.
 */
public final class WriteDestination {
  private volatile CollectionHandle collection;

  public WriteDestination(CollectionHandle collection) {
    this.collection = collection;
  }

  public CollectionHandle collection() {
    return collection;
  }

  /** Has the tasks from now on write in another schema. */
  public void advance(CollectionHandle evolved) {
    collection = evolved;
  }
}
