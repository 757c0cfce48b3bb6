package io.vicinal.flink.cdc;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.StoredFact;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.RetryingClient;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * Records in a collection that a {@link RowCheck} has stopped its pipeline, so that no earlier
 * checkpoint is resumed. Managed platforms and operators do that whatever Flink's restart strategy.
 *
 * <p>A {@link StoredFact} counts stops and reloads in turn, so it is odd while the pipeline stands.
 */
record StopMark(Destination destination, TableId table) {
  /** Leaves the mark. A failure to do so is added to the refusal, which matters more. */
  void set(RuntimeException refusal) throws InterruptedException {
    try (RetryingClient calls = calls()) {
      calls.run(collection -> advanceTo(1, collection));
    } catch (VicinalException e) {
      refusal.addSuppressed(e);
    }
  }

  /** Removes the mark, for a pipeline that loads the table anew. */
  void clear() throws InterruptedException {
    try (RetryingClient calls = calls()) {
      calls.run(collection -> advanceTo(0, collection));
    }
  }

  /** Stops a pipeline that resumes, if the collection has the mark. */
  void requireClear() throws InterruptedException {
    try (RetryingClient calls = calls()) {
      if (calls.call(fact()::count) % 2 == 1) {
        String message =
            ("Cannot resume table %s: its pipeline has stopped at a row of another schema, and"
                    + " replayed rows could be read into the wrong columns. %s")
                .formatted(table, CollectionWatch.RELOAD);
        throw new SuppressRestartsException(
            new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
      }
    }
  }

  private void advanceTo(int parity, RemoteCollection collection) {
    long number = fact().count(collection);
    if (number % 2 != parity) {
      fact().raise(collection, number + 1);
    }
  }

  /** A digest, since a table's name may have characters that a fact's cannot. */
  private StoredFact fact() {
    return new StoredFact(
        "flink-cdc:stopped/"
            + UUID.nameUUIDFromBytes(table.identifier().getBytes(StandardCharsets.UTF_8)));
  }

  private RetryingClient calls() {
    return destination.calls(Destination.collection(table), null);
  }
}
