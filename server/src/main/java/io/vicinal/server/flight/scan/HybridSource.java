package io.vicinal.server.flight.scan;

import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedResult;
import io.vicinal.arrow.ColumnWidth;
import io.vicinal.protocol.search.HighlightColumn;
import io.vicinal.protocol.search.HybridBatches;
import java.util.Collections;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Returns the neighbors of a hybrid search in batches of about one message. */
public final class HybridSource implements BatchSource {
  private final HybridBatches batches;
  private final List<FusedNeighbor> neighbors;

  /** The group of each neighbor; empty unless the search groups. */
  private final List<FusedGroup> groups;

  private final VectorSchemaRoot root;
  private int sent;

  public HybridSource(HybridBatches batches, FusedResult result, BufferAllocator allocator) {
    this.batches = batches;
    this.neighbors = result.neighbors();
    this.groups =
        result.groups().stream()
            .flatMap(group -> Collections.nCopies(group.neighbors().size(), group).stream())
            .toList();
    this.root = VectorSchemaRoot.create(batches.schema(result.statistics()), allocator);
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    root.clear();
    int rows = rowsOfNext();
    if (rows == 0) {
      return false;
    }
    root.getFieldVectors().forEach(column -> column.setInitialCapacity(rows));
    root.allocateNew();
    for (int row = 0; row < rows; row++) {
      if (!groups.isEmpty()) {
        batches.write(root, row, groups.get(sent));
      }
      batches.write(root, row, neighbors.get(sent++));
    }
    root.setRowCount(rows);
    return true;
  }

  @Override
  public void close() {
    root.close();
  }

  private int rowsOfNext() {
    int most = Math.min(RecordSource.MAX_ROWS, neighbors.size() - sent);
    int rows = 0;
    long rowBytes = ColumnWidth.of(root.getSchema().getFields());
    long mostBytes = RecordSize.scanMessageBytes();
    for (long bytes = 0; rows < most && bytes < mostBytes; rows++) {
      FusedNeighbor neighbor = neighbors.get(sent + rows);
      bytes +=
          RecordSize.of(neighbor.record(), rowBytes) + HighlightColumn.bytes(neighbor.highlights());
      bytes +=
          groups.isEmpty() ? 0 : RecordSize.ofValue(groups.get(sent + rows).value().orElse(null));
    }
    return rows;
  }
}
