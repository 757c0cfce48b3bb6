package io.vicinal.tools.load;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A collection that is staged, filled and then published under its name. It is staged at its first
 * use, so that an abort cannot come too early to drop it.
 */
final class NewCollection implements Destination {
  private final RemoteDatabase database;
  private final CollectionSpec spec;
  private final Consumer<String> notes;
  private @Nullable RemoteCollection staged;
  private @Nullable BatchWriter writer;
  private boolean ended;

  NewCollection(RemoteDatabase database, CollectionSpec spec, Consumer<String> notes) {
    this.notes = notes;
    this.database = database;
    this.spec = spec;
  }

  @Override
  public synchronized RemoteCollection collection() {
    return staged();
  }

  @Override
  public synchronized void write(List<Mutation> changes) {
    if (!changes.stream().allMatch(WriteBatches::isPlain)) {
      // Documents come at the pace of a model, and gain nothing by a pipeline.
      staged().write(changes);
      return;
    }
    writer = writer == null ? staged().openWriter() : writer;
    // A batch that fails makes the later ones and the flush fail.
    CompletableFuture<WriteResult> unused = writer.append(changes);
  }

  @Override
  public synchronized void commit() {
    if (writer != null) {
      writer.flush();
      writer.close();
      writer = null;
    }
    database.publishCollection(staged().name(), spec.name(), Existing.KEPT);
    ended = true;
  }

  @Override
  public synchronized void abort() {
    if (ended) {
      return;
    }
    ended = true;
    if (writer != null) {
      writer.abort();
    }
    if (staged != null) {
      database.dropCollection(staged.name());
    }
  }

  private RemoteCollection staged() {
    if (ended) {
      throw Destination.interrupted();
    }
    staged = staged == null ? stage() : staged;
    return staged;
  }

  /**
   * An export has its vectors, so the import goes on without its sources if the node refuses them,
   * as for a model that only this machine has.
   */
  private RemoteCollection stage() {
    try {
      return database
          .stageCollection(spec, KEEP)
          .withModels(SourceProperties.models(spec.schema()));
    } catch (VicinalException e) {
      CollectionSchema plain = SourceProperties.removeAll(spec.schema());
      if (e.category() != ErrorCategory.USER || plain.equals(spec.schema())) {
        throw e;
      }
      RemoteCollection created = database.stageCollection(spec.withSchema(plain), KEEP);
      notes.accept(
          "'%s' declares none of the sources of its export: %s"
              .formatted(spec.name(), e.getMessage()));
      return created;
    }
  }
}
