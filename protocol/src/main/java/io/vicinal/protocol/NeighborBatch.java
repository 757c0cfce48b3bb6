package io.vicinal.protocol;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.SearchResult;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.TableBatch;
import io.vicinal.arrow.TableView;
import io.vicinal.protocol.search.GroupColumn;
import io.vicinal.protocol.search.HighlightColumn;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/** The one batch that neighbours are handed over in, loaded again and again. For one thread. */
public final class NeighborBatch implements AutoCloseable {
  private final RecordBatches records;
  private final HighlightColumn highlights;
  private final @Nullable GroupColumn groupBy;
  private final VectorSchemaRoot root;
  private final TableBatch shown;

  private NeighborBatch(
      RecordBatches records,
      HighlightColumn highlights,
      @Nullable GroupColumn groupBy,
      VectorSchemaRoot root,
      TableView view) {
    this.records = records;
    this.highlights = highlights;
    this.groupBy = groupBy;
    this.root = root;
    this.shown = view.open(root);
  }

  /** An empty batch with the {@linkplain NearestColumns#neighbors columns} of a search. */
  public static NeighborBatch create(
      CollectionSchema schema, SearchOptions options, BufferAllocator allocator) {
    return create(schema, options, TableView.STORAGE, allocator);
  }

  /** The same, with the records as a view shows them. */
  public static NeighborBatch create(
      CollectionSchema schema, SearchOptions options, TableView view, BufferAllocator allocator) {
    RecordBatches records = RecordBatches.of(schema, options.projection());
    return new NeighborBatch(
        records,
        NearestColumns.highlights(schema, options),
        NearestColumns.group(schema, options).orElse(null),
        VectorSchemaRoot.create(NearestColumns.neighbors(schema, options), allocator),
        view);
  }

  /** The rows. */
  public VectorSchemaRoot root() {
    return shown.root();
  }

  /** Replaces the rows by the neighbours of the queries numbered from {@code firstQuery} on. */
  public void load(int firstQuery, List<SearchResult> results) {
    int rows = results.stream().mapToInt(result -> result.neighbors().size()).sum();
    root.clear();
    root.getFieldVectors().forEach(column -> column.setInitialCapacity(rows));
    root.allocateNew();
    IntVector queries = NearestColumns.queryNumbers(root);
    IntVector ranks = NearestColumns.ranks(root);
    Float4Vector distances = NearestColumns.distances(root);
    int row = 0;
    for (int i = 0; i < results.size(); i++) {
      List<Neighbor> neighbors = results.get(i).neighbors();
      for (int rank = 0; rank < neighbors.size(); rank++) {
        Neighbor neighbor = neighbors.get(rank);
        queries.setSafe(row, firstQuery + i);
        ranks.setSafe(row, rank);
        distances.setSafe(row, neighbor.distance());
        highlights.write(root, row, neighbor.highlights());
        records.write(root, row++, neighbor.record());
      }
    }
    if (groupBy != null) {
      loadGroups(groupBy, results);
    }
    root.setRowCount(rows);
    shown.load();
  }

  private void loadGroups(GroupColumn column, List<SearchResult> results) {
    int row = 0;
    for (SearchResult result : results) {
      for (NeighborGroup group : result.groups()) {
        for (int end = row + group.neighbors().size(); row < end; row++) {
          column.write(root, row, group.value());
        }
      }
    }
  }

  /** Frees the memory of the rows; it can be loaded again. */
  public void clear() {
    shown.close();
    root.clear();
  }

  @Override
  public void close() {
    clear();
  }
}
