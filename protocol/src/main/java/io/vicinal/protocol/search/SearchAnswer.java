package io.vicinal.protocol.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Grouping;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.SearchResult;
import io.vicinal.protocol.json.LazyList;
import io.vicinal.protocol.records.RecordCodec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answer of searches over REST. Its parts are made while it is written, once.
 *
 * @param results one for each query, in the order of the queries
 */
public record SearchAnswer(Iterator<QueryAnswer> results) {
  /**
   * The neighbours of one query.
   *
   * @param neighbors nearest first: {@code {"id": 1, "distance": 0.5, "attributes": {…}}}; absent
   *     where they are in groups
   * @param groups nearest first: {@code {"value": "…", "neighbors": […]}}; absent where there are
   *     none
   * @param distanceComputations number of distances computed
   * @param plan how the search went; its wording may change
   * @param explanation the same and more; absent unless asked for
   * @param read which shards answered, and how; absent unless asked for
   */
  public record QueryAnswer(
      @Nullable Iterator<JsonNode> neighbors,
      @Nullable Iterator<GroupAnswer> groups,
      long distanceComputations,
      String plan,
      @Nullable ExplanationJson explanation,
      @Nullable ReadReportJson read) {
    /** The answer of a search in a collection that the codec writes the records of. */
    public static QueryAnswer of(
        SearchResult result, Optional<Grouping> grouping, RecordCodec codec) {
      Iterator<GroupAnswer> groups =
          grouping.map(by -> encode(result.groups(), by, codec)).orElse(null);
      return new QueryAnswer(
          groups == null ? encode(result.neighbors(), codec) : null,
          groups,
          result.statistics().distanceComputations(),
          result.statistics().plan(),
          result.statistics().explanation().map(ExplanationJson::of).orElse(null),
          result.statistics().read().map(ReadReportJson::of).orElse(null));
    }

    private static Iterator<GroupAnswer> encode(
        List<NeighborGroup> groups, Grouping grouping, RecordCodec codec) {
      return new LazyList<NeighborGroup, GroupAnswer>(
          groups.iterator(),
          group ->
              new GroupAnswer(
                  codec.encodeValue(grouping.attribute(), group.value()),
                  encode(group.neighbors(), codec)));
    }

    private static Iterator<JsonNode> encode(List<Neighbor> neighbors, RecordCodec codec) {
      return new LazyList<Neighbor, JsonNode>(neighbors.iterator(), each -> encode(each, codec));
    }

    private static ObjectNode encode(Neighbor neighbor, RecordCodec codec) {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      json.set("id", RecordCodec.encodeId(neighbor.record().id()));
      json.put("distance", neighbor.distance());
      json.setAll(codec.encode(neighbor.record()));
      HighlightColumn.put(json, neighbor.highlights());
      return json;
    }
  }

  /**
   * The neighbours that share a value.
   *
   * @param value of the attribute that they are grouped by
   * @param neighbors nearest first
   */
  public record GroupAnswer(JsonNode value, Iterator<JsonNode> neighbors) {}
}
