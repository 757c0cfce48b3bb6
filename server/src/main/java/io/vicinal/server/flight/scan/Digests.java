package io.vicinal.server.flight.scan;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.HashedBatch;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.protocol.DigestDocument;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/** Reduces a scan to the digests of its key ranges, or of each record in some ranges. */
final class Digests implements Reduction {
  private final CollectionSchema schema;
  private final DigestDocument wanted;
  private final BitSet chosen = new BitSet();

  Digests(CollectionSchema schema, DigestDocument wanted) {
    this.schema = schema;
    this.wanted = wanted;
    for (String name : fields().names()) {
      if (!schema.layout().order().contains(name)) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            "Cannot compute digests of '%s'; expected one of the columns %s"
                .formatted(Printable.of(name), schema.layout().order()));
      }
    }
    if (wanted.ranges() != null) {
      wanted.ranges().forEach(chosen::set);
    }
  }

  @Override
  public Projection fields() {
    List<String> names = new ArrayList<>(wanted.fields());
    names.addAll(wanted.embedded().keySet());
    names.addAll(wanted.embedded().values());
    schema.versionField().ifPresent(names::add);
    return Projection.of(names.toArray(String[]::new));
  }

  @Override
  public Schema columns() {
    return wanted.ranges() == null
        ? DigestBatches.rangeColumns()
        : DigestBatches.recordColumns(schema);
  }

  @Override
  public BatchSource apply(BatchSource records, BufferAllocator allocator) {
    return new Result(records, VectorSchemaRoot.create(columns(), allocator));
  }

  private final class Result implements BatchSource {
    private final BatchSource records;
    private final VectorSchemaRoot root;
    private final RangeDigests sums = new RangeDigests();
    private boolean exhausted;

    Result(BatchSource records, VectorSchemaRoot root) {
      this.records = records;
      this.root = root;
    }

    @Override
    public VectorSchemaRoot root() {
      return root;
    }

    /** Returns empty batches while it has nothing to send, as a {@link ReducedScan} does. */
    @Override
    public boolean loadNext() {
      if (exhausted) {
        return false;
      }
      root.clear();
      root.getFieldVectors().forEach(column -> column.setInitialCapacity(1));
      root.allocateNew();
      int taken = 0;
      while (!exhausted && root.getRowCount() == 0 && taken++ < ReducedScan.BATCHES_BETWEEN_SIGNS) {
        exhausted = !records.loadNext();
        if (!exhausted) {
          add(new HashedBatch(schema, wanted.fields(), wanted.embedded(), records.root()));
        }
      }
      if (exhausted && wanted.ranges() == null) {
        DigestBatches.writeRanges(sums, root);
      }
      return true;
    }

    private void add(HashedBatch batch) {
      if (wanted.ranges() == null) {
        sums.add(batch);
      } else {
        DigestBatches.writeRecords(batch, chosen, root);
      }
    }

    @Override
    public void close() {
      try {
        records.close();
      } finally {
        root.close();
      }
    }
  }
}
