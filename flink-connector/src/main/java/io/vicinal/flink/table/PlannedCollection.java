package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.connection.ShortConnection;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.documents.DocumentOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.api.ValidationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds what the planner has learned of a collection, and checks a sink's columns against it. */
record PlannedCollection(
    Target target, CollectionSchema schema, Optional<UUID> uuid, int schemaId) {
  private static final Logger LOG = LoggerFactory.getLogger(PlannedCollection.class);

  /** How long planning waits for a node. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Asks the node; none if that does not answer, or the collection is yet to be created. */
  static Optional<PlannedCollection> find(Target target) {
    try {
      return ask(target, database -> findIn(database, target));
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.UNAVAILABLE) {
        throw new ValidationException(e.getMessage(), e);
      }
      LOG.warn("the table is checked when the job starts, as now {}", e.getMessage());
      return Optional.empty();
    }
  }

  private static Optional<PlannedCollection> findIn(RemoteDatabase database, Target target) {
    if (target.absent() != null && !Target.exists(database, target.collection())) {
      return Optional.empty();
    }
    RemoteCollection found = database.collection(target.collection());
    return Optional.of(
        new PlannedCollection(target, found.schema(), found.knownUuid(), found.schemaId()));
  }

  /** Sends a request of the planner, which does not wait long. */
  static <T> T ask(Target target, Function<RemoteDatabase, T> request) {
    return ShortConnection.ask(target.connection(TIMEOUT, 1), request);
  }

  /** Refuses patches and merges of documents, if the options ask for exactly-once delivery. */
  void requirePatchable(ReadableConfig options, MutationConverter<?> converter) {
    if (options.get(VicinalTableOptions.DELIVERY_GUARANTEE) == DeliveryGuarantee.EXACTLY_ONCE
        && converter.writesDocuments(schema)) {
      throw new ValidationException(DocumentOptions.noPatches(target.collection()).getMessage());
    }
  }

  /** Tells a sink that its names are those of this schema. */
  void declareTo(VicinalSinkBuilder<?> sink) {
    uuid.ifPresent(known -> sink.setSchema(known, schemaId));
  }

  /**
   * Refuses rows that fit no schema of the collection. Those of an earlier one may belong to a job
   * that is restored, which the planner cannot see; otherwise the job fails at its start.
   */
  void requireWritable(Consumer<CollectionSchema> check) {
    try {
      check.accept(schema);
    } catch (ValidationException misfit) {
      if (schemaId == 0 || !ask(target, database -> fitsEarlierSchema(check, database))) {
        throw misfit;
      }
      LOG.warn(
          "The table fits only an earlier schema of {}, so its job needs a savepoint: {}",
          Printable.of(target.toString()),
          Printable.of(String.valueOf(misfit.getMessage())));
    }
  }

  private boolean fitsEarlierSchema(Consumer<CollectionSchema> check, RemoteDatabase database) {
    RemoteCollection collection = database.collection(target.collection());
    return IntStream.iterate(schemaId - 1, id -> id >= 0, id -> id - 1)
        .anyMatch(id -> fits(check, collection.atSchema(id).schema()));
  }

  private static boolean fits(Consumer<CollectionSchema> check, CollectionSchema earlier) {
    try {
      check.accept(earlier);
      return true;
    } catch (ValidationException misfit) {
      return false;
    }
  }
}
