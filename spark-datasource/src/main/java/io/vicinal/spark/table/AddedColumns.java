package io.vicinal.spark.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.definition.Alteration;
import io.vicinal.spark.write.Evolution;
import io.vicinal.spark.write.WriteDestination;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The alteration of a write that merges schemas. */
final class AddedColumns implements Evolution {
  private static final Logger logger = LoggerFactory.getLogger(AddedColumns.class);

  private final WriteDestination destination;
  private final CollectionHandle collection;
  private final Function<CollectionSpec, Alteration> merge;
  private final Alteration planned;
  private @Nullable Alteration sent;

  /** For a planned alteration, and how it is found anew if somebody else alters the table first. */
  AddedColumns(
      WriteDestination destination,
      CollectionHandle collection,
      Alteration planned,
      Function<CollectionSpec, Alteration> merge) {
    this.destination = destination;
    this.collection = collection;
    this.planned = planned;
    this.merge = merge;
  }

  @Override
  public void apply() {
    Alteration.Sent done = planned.send(collection, merge);
    sent = done.alteration();
    destination.advance(done.collection());
  }

  @Override
  public void revert() {
    if (sent == null || sent.changesNothing()) {
      return;
    }
    CollectionSchema altered = sent.result().schema();
    try {
      Connections.to(collection.connection())
          .revertAlteration(collection.name(), altered, sent.before());
    } catch (VicinalException e) {
      // Spark would report it in place of what failed the job.
      logger.warn(
          "the columns that a failed write added to {} stay: {}",
          collection.name(),
          e.getMessage());
    }
  }
}
