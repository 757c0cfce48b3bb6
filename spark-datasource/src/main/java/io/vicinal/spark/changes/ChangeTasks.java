package io.vicinal.spark.changes;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.client.RemoteChanges;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.connection.CollectionHandle;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;

/**
 * How tasks read changes: as they read any other endpoint.
 *
 * @param collection whose changes
 * @param selection which rows and fields, of all parts
 * @param partition makes what a task is sent
 * @param readers open that
 */
public record ChangeTasks(
    CollectionHandle collection,
    ChangeSelection selection,
    Function<ScanEndpoint, InputPartition> partition,
    PartitionReaderFactory readers) {
  /** One task for each shard. */
  public InputPartition[] of(ChangeRange range) {
    return of(range, 0, shards(), shards());
  }

  /** One task for each part from {@code first} up to but without {@code end}, of so many. */
  InputPartition[] of(ChangeRange range, int first, int end, int parts) {
    RemoteChanges changes = collection.pinned().openToRead().changes();
    return IntStream.range(first, end)
        .mapToObj(part -> changes.endpoint(range, selection.inPart(part, parts)))
        .map(collection.pinned()::pin)
        .map(partition)
        .toArray(InputPartition[]::new);
  }

  /** When the table was looked up. After a split each task reads several. */
  int shards() {
    return collection.spec().shards();
  }
}
