package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Highlight;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Neighbor;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.text.Highlighter;
import io.vicinal.core.text.QueryTerms;
import io.vicinal.core.text.TextMatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds highlights to the records that a search returns. Immutable.
 *
 * <p>Shards and the members of a federation know nothing of highlights. They get a {@link #plain}
 * request that returns the matched columns too, so a text is of the version that was scored. It is
 * charged to the request like any other, which bounds how much is analyzed.
 */
public final class Highlighting {
  private static final Highlighting NONE = new Highlighting(Map.of(), Set.of());
  private static final long HIGHLIGHT_BYTES = 32;

  private final Map<String, Highlighter> columns;

  /** The fields that the caller asked for. */
  private final Set<String> returned;

  private Highlighting(Map<String, Highlighter> columns, Set<String> returned) {
    this.columns = columns;
    this.returned = returned;
  }

  /** That of a request which fits the schema. */
  public static Highlighting of(SearchRequest request, CollectionSchema schema) {
    return request.query() instanceof MatchQuery ? of(List.of(request), schema) : NONE;
  }

  /** That of a hybrid request which fits the schema. */
  public static Highlighting of(FusedRequest request, CollectionSchema schema) {
    return of(request.searches(), schema);
  }

  private static Highlighting of(List<SearchRequest> searches, CollectionSchema schema) {
    Map<String, Highlighter> columns = new HashMap<>();
    for (SearchRequest search : searches) {
      if (search.query() instanceof MatchQuery match && match.highlight().isPresent()) {
        OffsetUnit unit = match.highlight().get();
        columns
            .computeIfAbsent(search.vectorField(), name -> new Highlighter(new ArrayList<>(), unit))
            .queries()
            .add(new TextMatcher(QueryTerms.of(match, schema.textField(search.vectorField()))));
      }
    }
    return columns.isEmpty()
        ? NONE
        : new Highlighting(columns, searches.get(0).projection().allFields(schema));
  }

  /** The request for the same hits with their texts, and without highlights. */
  public SearchRequest plain(SearchRequest request) {
    return request.query() instanceof MatchQuery match && !columns.isEmpty()
        ? request.withQuery(match.plain()).returning(withTexts())
        : request;
  }

  /** As {@link #plain(SearchRequest)}, for all branches. */
  public FusedRequest plain(FusedRequest request) {
    return columns.isEmpty()
        ? request
        : request
            .withBranches(request.branches().stream().map(Highlighting::plain).toList())
            .returning(withTexts());
  }

  private static FusedBranch plain(FusedBranch branch) {
    return branch.query() instanceof MatchQuery match ? branch.withQuery(match.plain()) : branch;
  }

  private Projection withTexts() {
    Set<String> fields = new HashSet<>(returned);
    fields.addAll(columns.keySet());
    return Projection.of(fields.toArray(String[]::new));
  }

  /** What the caller gets for a neighbor of the plain request. */
  Neighbor mark(Neighbor found) {
    return columns.isEmpty()
        ? found
        : new Neighbor(found.record().only(returned), found.distance(), in(found.record()));
  }

  /** As {@link #mark(Neighbor)}, of a hybrid search. */
  FusedNeighbor mark(FusedNeighbor found) {
    return columns.isEmpty()
        ? found
        : new FusedNeighbor(
            found.record().only(returned), found.score(), found.branches(), in(found.record()));
  }

  private Map<String, List<Highlight>> in(VectorRecord record) {
    Map<String, List<Highlight>> highlights = new HashMap<>();
    columns.forEach((column, highlighter) -> {
      List<Highlight> ranges =
          record.attributes().get(column) instanceof String text
              ? highlighter.mark(text)
              : List.of();
      RequestMeter.current().take(HIGHLIGHT_BYTES * (1 + ranges.size()));
      highlights.put(column, ranges);
    });
    return highlights;
  }
}
