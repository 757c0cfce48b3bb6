package io.vicinal.client;

import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedResult;
import io.vicinal.protocol.search.HybridBatches;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the result of a hybrid search from its batches. */
final class HybridRows {
  private HybridRows() {}

  static FusedResult read(BatchStream batches, HybridBatches layout) {
    layout.requireColumns(batches.schema());
    List<FusedNeighbor> neighbors = new ArrayList<>();
    Map<FusedGroup, List<FusedNeighbor>> members = new LinkedHashMap<>();
    while (batches.loadNext()) {
      for (int row = 0; row < batches.root().getRowCount(); row++) {
        FusedNeighbor neighbor = layout.read(batches.root(), row);
        neighbors.add(neighbor);
        layout
            .readGroup(batches.root(), row)
            .ifPresent(
                group -> members.computeIfAbsent(group, any -> new ArrayList<>()).add(neighbor));
      }
    }
    List<FusedGroup> groups = new ArrayList<>();
    members.forEach((group, own) -> groups.add(new FusedGroup(group.value(), group.score(), own)));
    return new FusedResult(neighbors, groups, HybridBatches.statistics(batches.schema()));
  }
}
