package io.vicinal.spark.write;

import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.client.BatchStream;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.read.PredicateTranslation;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.vector.FieldVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the records that pass a filter, batch by batch. Records that are written meanwhile may or
 * may not be among them.
 *
 * <p>The node does it, so that its audit log has the deletion. If it cannot take the filter, as in
 * a cluster with an older release, the ids are read and deleted from here.
 */
public final class RecordDeletion {
  private static final Logger logger = LoggerFactory.getLogger(RecordDeletion.class);

  private RecordDeletion() {}

  /** Returns when all of them are deleted, for ever. */
  public static void run(CollectionHandle table, PredicateTranslation.Translated condition) {
    ScanRequest ids = new ScanRequest(condition.filter(), Projection.ID_ONLY, OptionalLong.empty());
    // Also refuses a filter whose columns have changed since the statement was planned.
    List<ScanEndpoint> endpoints = table.plan(remote -> remote.planScan(ids));
    RemoteCollection collection = table.pinned().openToWrite();
    long deleted =
        deleteOnNode(collection, condition.filter().orElseThrow())
            .orElseGet(() -> deleteByIds(collection, endpoints));
    logger.info("{} records deleted from collection {}", deleted, collection.name());
  }

  /** Empty if the node has refused the request before it deleted anything. */
  private static OptionalLong deleteOnNode(RemoteCollection collection, Filter filter) {
    try {
      return OptionalLong.of(collection.deleteWhere(filter).deleted());
    } catch (VicinalException e) {
      if (!isBeyondTheNode(e)) {
        throw e;
      }
      logger.warn(
          "records of collection {} are deleted by id, which is not audited: {}",
          collection.name(),
          e.getMessage());
      return OptionalLong.empty();
    }
  }

  /** An older release, a format version that the nodes have not agreed on yet, or a huge filter. */
  private static boolean isBeyondTheNode(VicinalException refusal) {
    return switch (refusal.code()) {
      case INVALID_ARGUMENT, TOO_LARGE -> true;
      case UNAVAILABLE -> String.valueOf(refusal.getMessage()).contains("needs format version");
      default -> false;
    };
  }

  private static long deleteByIds(RemoteCollection collection, List<ScanEndpoint> endpoints) {
    long deleted = 0;
    try (BatchWriter writer = collection.openWriter()) {
      for (ScanEndpoint endpoint : endpoints) {
        deleted += deleteAll(collection, endpoint, writer);
      }
    }
    return deleted;
  }

  private static long deleteAll(
      RemoteCollection collection, ScanEndpoint endpoint, BatchWriter writer) {
    long deleted = 0;
    try (BatchStream batches = collection.openScan(endpoint)) {
      while (batches.loadNext()) {
        FieldVector ids = batches.root().getVector(collection.schema().idColumn());
        List<Mutation> deletions = new ArrayList<>(ids.getValueCount());
        for (int row = 0; row < ids.getValueCount(); row++) {
          deletions.add(
              new Mutation.Delete(ColumnValues.readId(collection.schema().idType(), ids, row)));
        }
        // Closing the writer waits for every batch, and throws what ended it.
        CompletableFuture<WriteResult> unused = writer.append(deletions);
        deleted += deletions.size();
      }
    }
    return deleted;
  }
}
