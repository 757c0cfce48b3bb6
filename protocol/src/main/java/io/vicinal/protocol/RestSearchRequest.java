package io.vicinal.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.records.SparseVectorJson;
import io.vicinal.protocol.search.ExamplesJson;
import io.vicinal.protocol.search.MmrJson;
import io.vicinal.protocol.search.RerankJson;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One or several searches over REST: {@code {"vector": [0.1, 0.2], "k": 10}}. One of the keys
 * {@code vector}, {@code vectors}, {@code text}, {@code match}, {@code sparse} and {@code
 * recommend} is there; the others are those of {@link SearchOptions}.
 *
 * @param vector the query vector
 * @param vectors several of them
 * @param sparse the query in a sparse field
 * @param recommend examples of what is looked for
 * @param field the vector field; may be absent where the collection has one only
 * @param k number of neighbours wanted of each query
 * @param ef width of the index search; as wide as the field says if absent
 * @param recallTarget in place of ef: as wide as finds that share of the true neighbours
 * @param mode approximate if absent
 * @param filter a condition in SQL; none if absent
 * @param fields what is returned of each neighbour, only the id if absent
 * @param offset how many nearer neighbours are left out before the k; 0 if absent
 * @param maxDistance how far a neighbour may be; any distance if absent
 * @param groupBy the attribute whose values neighbours are grouped by; they are not if absent
 * @param groupSize at most so many neighbours of each group; 1 if absent
 * @param mmr how neighbours are chosen that differ from each other; the nearest are if absent
 * @param explain whether the answer says how the search went; it does not if absent
 * @param text what the field's model makes the query of
 * @param match a text whose terms are searched in a text field
 * @param operator which records match it; those with any term if absent
 * @param prefix whether its last word also matches longer words; it does not if absent
 * @param fuzzy whether its words also match with typing errors; they do not if absent
 * @param highlight the unit of the offsets of its matches; none are returned if absent
 * @param rerank the model that chooses among the best neighbours; none does if absent
 */
public record RestSearchRequest(
    @Nullable JsonNode vector,
    @Nullable List<JsonNode> vectors,
    @Nullable SparseVectorJson sparse,
    @Nullable ExamplesJson recommend,
    @Nullable String field,
    Integer k,
    @Nullable Integer ef,
    @Nullable Double recallTarget,
    @Nullable SearchMode mode,
    @Nullable String filter,
    @Nullable Projection fields,
    @Nullable Integer offset,
    @Nullable Float maxDistance,
    @Nullable String groupBy,
    @Nullable Integer groupSize,
    @Nullable MmrJson mmr,
    @Nullable Boolean explain,
    @Nullable String text,
    @Nullable String match,
    @Nullable Operator operator,
    @Nullable Boolean prefix,
    @Nullable Boolean fuzzy,
    @Nullable OffsetUnit highlight,
    @Nullable RerankJson rerank) {

  /** Refuses a request without k, and one with none or several of the keys of queries. */
  public RestSearchRequest {
    k = Required.present(k, "k");
    List<@Nullable Object> kinds = Arrays.asList(vector, vectors, sparse, recommend, text, match);
    if (Collections.frequency(kinds, null) != kinds.size() - 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "expected exactly one of the keys 'match', 'text', 'vector', 'vectors', 'sparse'"
              + " and 'recommend'");
    }
    vectors = vectors == null ? null : Required.elements(vectors, "vectors");
  }

  /** The queries as they are written; whether they fit a field is checked by the search. */
  public List<? extends SearchQuery> queries(CollectionSchema schema) {
    Optional<SearchQuery> one = options().query(schema);
    if (one.isPresent()) {
      return List.of(one.get());
    }
    List<JsonNode> written = vectors;
    if (written == null) {
      return List.of(RecordCodec.decodeVector(Required.present(vector, "vector"), "query 0"));
    }
    return IntStream.range(0, written.size())
        .mapToObj(i -> RecordCodec.decodeVector(written.get(i), "query " + i))
        .toList();
  }

  /** What is wanted of each query. */
  public SearchOptions options() {
    return new SearchOptions(
        field,
        k,
        ef,
        recallTarget,
        mode,
        filter,
        fields,
        offset,
        maxDistance,
        groupBy,
        groupSize,
        mmr,
        recommend,
        sparse,
        explain,
        text,
        match,
        operator,
        prefix,
        fuzzy,
        highlight,
        rerank);
  }
}
