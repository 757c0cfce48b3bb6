package io.vicinal.tools.load;

import io.vicinal.api.Mutation;
import io.vicinal.client.RemoteCollection;
import java.util.List;

/**
 * Replaces the documents of a collection that exists as they come, each in one step. No transaction
 * holds the chunks of any number of them, and an import that is run again after a failure need not
 * embed what was written.
 */
final class DocumentWrites implements Destination {
  private final RemoteCollection collection;

  DocumentWrites(RemoteCollection collection) {
    this.collection = collection;
  }

  @Override
  public RemoteCollection collection() {
    return collection;
  }

  @Override
  public void write(List<Mutation> changes) {
    collection.write(changes);
  }

  @Override
  public void commit() {}

  @Override
  public void abort() {}
}
