package io.vicinal.client;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.search.GroupColumn;
import io.vicinal.protocol.search.HighlightColumn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.VectorSchemaRoot;

/** The neighbours of one query, read from batches. For one thread. */
final class NeighborRows {
  private final RecordBatches records;
  private final HighlightColumn highlights;
  private final Optional<GroupColumn> groupBy;
  private final List<Neighbor> neighbors = new ArrayList<>();
  private final Map<Optional<Object>, List<Neighbor>> groups = new LinkedHashMap<>();

  NeighborRows(RecordBatches records, CollectionSchema schema, SearchOptions options) {
    this.records = records;
    this.highlights = NearestColumns.highlights(schema, options);
    this.groupBy = NearestColumns.group(schema, options);
  }

  void add(VectorSchemaRoot batch, int row) {
    Float4Vector distances = NearestColumns.distances(batch);
    Neighbor neighbor =
        new Neighbor(records.read(batch, row), distances.get(row), highlights.read(batch, row));
    neighbors.add(neighbor);
    if (groupBy.isPresent()) {
      Optional<Object> group = groupBy.get().read(batch, row);
      groups.computeIfAbsent(group, value -> new ArrayList<>()).add(neighbor);
    }
  }

  SearchResult result(SearchStatistics statistics) {
    List<NeighborGroup> found =
        groups.entrySet().stream()
            .map(group -> new NeighborGroup(group.getKey(), group.getValue()))
            .toList();
    return new SearchResult(neighbors, found, statistics);
  }
}
