package io.vicinal.spark.read;

import io.vicinal.api.ScanRequest;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.connection.PositionOptions;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * Reads some columns of the records that a task asks for, in place of a scan that the driver plans.
 *
 * @param columns what is read, in this order
 */
public record RecordLookup(PinnedCollection collection, ArrowColumns columns)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The lookup that stands in for a scan without a filter. */
  public static RecordLookup of(VicinalScan scan) {
    PositionOptions.in(scan.options()).checkBatch();
    CollectionHandle collection = scan.collection();
    return new RecordLookup(
        collection.pinned(), ArrowColumns.of(collection.schema(), scan.columns()));
  }

  /** Reads the records that pass any of some filters. A row is valid until the next. */
  public void read(List<Filter> filters, Consumer<InternalRow> each) {
    ScanRequest request =
        new ScanRequest(
            Optional.of(Filters.anyListed(filters)), columns.projection(), OptionalLong.empty());
    for (ScanEndpoint endpoint : collection.openToRead().planScan(request)) {
      ShardPartition shard = new ShardPartition(collection.pin(endpoint));
      try (ScanReader reader = ScanReader.open(collection.connection(), shard, columns)) {
        while (reader.next()) {
          reader.get().rowIterator().forEachRemaining(each);
        }
      }
    }
  }

  @Override
  public String toString() {
    return "Vicinal collection " + collection.name() + " at " + collection.connection().uri();
  }
}
