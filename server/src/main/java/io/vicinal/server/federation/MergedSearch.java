package io.vicinal.server.federation;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mmr;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Selection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.engine.Hit;
import io.vicinal.core.engine.OpenGroups;
import io.vicinal.core.engine.ShardSearch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the members found for one query, as the search of a single shard, so that pages, diversity
 * and fusion are chosen as in any collection. Of an id that several have, the nearest counts.
 *
 * @param request as the user made it
 * @param found the answer of each member to {@link #forMembers}, by its number
 */
record MergedSearch(
    SearchRequest request, CollectionSchema schema, Map<Integer, SearchResult> found)
    implements ShardSearch {
  /** The request for all that a member could contribute. */
  static SearchRequest forMembers(SearchRequest request, CollectionSchema schema) {
    Selection wanted = request.selection();
    Set<String> fields = request.projection().allFields(schema);
    boolean needsVector = wanted.mmr().isPresent() && fields.add(request.vectorField());
    return new SearchRequest(
        request.vectorField(),
        request.query(),
        new Selection(
            wanted.mmr().map(Mmr::candidates).orElse(wanted.depth()),
            0,
            wanted.maxDistance(),
            Optional.empty(),
            Optional.empty()),
        request.filter(),
        request.effort(),
        request.mode(),
        needsVector ? Projection.of(fields.toArray(String[]::new)) : request.projection(),
        request.explained());
  }

  @Override
  public List<Hit> nearest(int wanted, @Nullable OpenGroups open) {
    Map<RecordId, Hit> nearest = new HashMap<>();
    for (SearchResult result : found.values()) {
      for (Neighbor each : result.neighbors()) {
        nearest.merge(
            each.record().id(),
            new MemberHit(each.distance(), each.record(), this),
            (a, b) -> Hit.NEAREST.compare(a, b) <= 0 ? a : b);
      }
    }
    return nearest.values().stream().sorted(Hit.NEAREST).limit(wanted).toList();
  }

  @Override
  public long distanceComputations() {
    return found.values().stream()
        .mapToLong(each -> each.statistics().distanceComputations())
        .sum();
  }

  @Override
  public String plan() {
    return found.entrySet().stream()
        .map(each -> "member " + each.getKey() + ": " + each.getValue().statistics().plan())
        .collect(Collectors.joining("; "));
  }

  @Override
  public List<SearchExplanation.Segment> explanations(int shard) {
    List<SearchExplanation.Segment> all = new ArrayList<>();
    found.forEach(
        (member, result) -> {
          for (SearchExplanation.Segment each :
              result.statistics().explanation().orElseThrow().segments()) {
            all.add(
                new SearchExplanation.Segment(
                    member,
                    each.segment(),
                    each.records(),
                    each.matching(),
                    each.plan(),
                    each.work()));
          }
        });
    return all;
  }

  @Override
  public void close() {
    // The members keep nothing for it.
  }

  private record MemberHit(float distance, VectorRecord record, MergedSearch search)
      implements Hit {
    @Override
    public RecordId id() {
      return record.id();
    }

    @Override
    public Optional<Object> group() {
      throw new IllegalStateException("a federation refuses searches that group");
    }

    @Override
    public void copyVector(float[] into) {
      VectorField field = search.schema().vectorField(search.request().vectorField());
      Objects.requireNonNull(record.vectors().get(field.name())).copyTo(into, 0);
      MetricDistance.of(field.metric()).prepare(into, 0, into.length);
    }

    @Override
    public VectorRecord read() {
      return search.request().selection().mmr().isEmpty()
          ? record
          : record.only(search.request().projection().allFields(search.schema()));
    }
  }
}
