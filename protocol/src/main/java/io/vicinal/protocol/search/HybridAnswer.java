package io.vicinal.protocol.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.BranchRank;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Grouping;
import io.vicinal.api.ScalarType;
import io.vicinal.protocol.json.LazyList;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.records.ValueJson;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a fused search over REST. Its neighbours are encoded while it is written, once.
 *
 * @param neighbors the best first: {@code {"id": 1, "score": 0.03, "branches": [{"rank": 1,
 *     "distance": 0.5}, null], "attributes": {…}}}, with a null for a branch that did not find it
 * @param groups the same neighbours in their groups, in place of those; absent unless the search
 *     groups
 * @param distanceComputations number of distances computed
 * @param plan how the searches went; its wording may change
 * @param read which shards answered, and how; absent unless asked for
 */
public record HybridAnswer(
    @Nullable Iterator<JsonNode> neighbors,
    @Nullable Iterator<GroupAnswer> groups,
    long distanceComputations,
    String plan,
    @Nullable ReadReportJson read) {
  private static final String SCORE = "score";
  private static final String BRANCHES = "branches";
  private static final String RANK = "rank";
  private static final String DISTANCE = "distance";

  /**
   * The neighbours that share a value.
   *
   * @param score that of the group
   */
  public record GroupAnswer(JsonNode value, double score, Iterator<JsonNode> neighbors) {}

  /** The answer of a search in a collection that the codec writes the records of. */
  public static HybridAnswer of(
      FusedResult result, Optional<Grouping> grouping, RecordCodec codec) {
    return new HybridAnswer(
        grouping.isEmpty() ? encode(result.neighbors(), codec) : null,
        grouping.map(by -> encode(result.groups(), by, codec)).orElse(null),
        result.statistics().distanceComputations(),
        result.statistics().plan(),
        result.statistics().read().map(ReadReportJson::of).orElse(null));
  }

  private static Iterator<GroupAnswer> encode(
      List<FusedGroup> groups, Grouping grouping, RecordCodec codec) {
    return new LazyList<FusedGroup, GroupAnswer>(
        groups.iterator(),
        group ->
            new GroupAnswer(
                codec.encodeValue(grouping.attribute(), group.value()),
                group.score(),
                encode(group.neighbors(), codec)));
  }

  private static Iterator<JsonNode> encode(List<FusedNeighbor> neighbors, RecordCodec codec) {
    return new LazyList<FusedNeighbor, JsonNode>(neighbors.iterator(), each -> encode(each, codec));
  }

  private static ObjectNode encode(FusedNeighbor neighbor, RecordCodec codec) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.set("id", RecordCodec.encodeId(neighbor.record().id()));
    json.put(SCORE, neighbor.score());
    ArrayNode branches = json.putArray(BRANCHES);
    for (Optional<BranchRank> branch : neighbor.branches()) {
      if (branch.isEmpty()) {
        branches.addNull();
      } else {
        branches
            .addObject()
            .put(RANK, branch.get().rank())
            .set(DISTANCE, ValueJson.encode(ScalarType.FLOAT32, branch.get().distance()));
      }
    }
    json.setAll(codec.encode(neighbor.record()));
    HighlightColumn.put(json, neighbor.highlights());
    return json;
  }
}
