package io.vicinal.server.flight.scan;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.protocol.FlightScanRequest;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Consumes a whole scan, and returns a result in place of its records. For one thread at a time.
 */
public interface Reduction {
  /**
   * What a scan asks for, unless that is the records as they come.
   *
   * @throws io.vicinal.api.VicinalException if it does not fit the schema
   */
  static Optional<Reduction> of(FlightScanRequest scan, CollectionSchema schema) {
    if (scan.digests() != null) {
      return Optional.of(new Digests(schema, scan.digests()));
    }
    if (scan.aggregates() != null) {
      return Optional.of(new Aggregates(schema, scan.aggregates()));
    }
    return Optional.ofNullable(scan.orderBy())
        .map(order -> new FirstRecords(schema, order, scan.toRequest()));
  }

  /** The fields that it has to see. */
  Projection fields();

  /** The columns of its result. */
  Schema columns();

  /** The batches of its result. They own the records from now on. */
  BatchSource apply(BatchSource records, BufferAllocator allocator);

  /** The scan that it is made of: every record that passes the filter of a request. */
  default ScanRequest input(ScanRequest asked) {
    return new ScanRequest(asked.filter(), fields(), OptionalLong.empty());
  }

  /** A reduction that has no result before it has seen every record. */
  interface Blocking extends Reduction {
    /** Takes in a batch, which stays the caller's. */
    void add(VectorSchemaRoot batch);

    /** The result, of what has been added by the time that its first batch is loaded. */
    BatchSource result(BufferAllocator allocator);

    @Override
    default BatchSource apply(BatchSource records, BufferAllocator allocator) {
      return new ReducedScan(records, this, allocator);
    }
  }
}
