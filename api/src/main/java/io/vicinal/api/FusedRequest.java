package io.vicinal.api;

import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.search.DefaultFields;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Several searches, of one vector field or of many, whose neighbours are fused into one list.
 *
 * <p>Each branch finds its candidates among all records that pass the filter, on however many
 * shards they are. Records that no branch found are not returned: a result has fewer than k
 * neighbours where the branches found fewer different records after the offset.
 *
 * @param branches {@value #MIN_BRANCHES}..{@value #MAX_BRANCHES}, with {@value Selection#MAX_K}
 *     candidates together at most
 * @param fusion how their neighbours become one list
 * @param k number of neighbours wanted, 1..{@value Selection#MAX_K}
 * @param offset how many better neighbours are left out before those, from 0; with k at most
 *     {@value Selection#MAX_K}
 * @param filter which records count, in every branch; all if empty
 * @param mode approximate or exact, in every branch
 * @param projection which fields of the neighbours are returned
 * @param grouping see {@link #groupBy}; if it is present, k and the offset count groups
 * @param rerank the model that chooses among the best of the fused list; none does if empty
 */
public record FusedRequest(
    List<FusedBranch> branches,
    Fusion fusion,
    int k,
    int offset,
    Optional<Filter> filter,
    SearchMode mode,
    Projection projection,
    Optional<Grouping> grouping,
    Optional<Rerank> rerank) {
  /** The fewest branches: fewer have nothing to fuse. */
  public static final int MIN_BRANCHES = 2;

  /** The most branches. */
  public static final int MAX_BRANCHES = 16;

  private static final int DEFAULT_CANDIDATES = 100;

  /** Copies the branches and refuses what is outside its range. */
  public FusedRequest {
    branches = List.copyOf(branches);
    if (branches.size() < MIN_BRANCHES || branches.size() > MAX_BRANCHES) {
      throw refused(
          branches.size() + " branches to fuse; expected " + MIN_BRANCHES + ".." + MAX_BRANCHES);
    }
    int groupSize = grouping.map(Grouping::size).orElse(1);
    long candidates = branches.stream().mapToLong(FusedBranch::candidates).sum();
    if (candidates * groupSize > Selection.MAX_K) {
      throw refused(
          "branches with %d candidates together%s; expected at most %d"
              .formatted(
                  candidates,
                  groupSize == 1 ? "" : ", each a group of groupSize " + groupSize,
                  Selection.MAX_K / groupSize));
    }
    // It knows the ranges of the two, and what they may be together.
    Selection.nearest(k).withOffset(offset);
    requireOneUnit(branches);
    if (rerank.isPresent()) {
      rerank.get().checkPage(offset + k, grouping);
    }
  }

  /** A request that does not group. */
  public FusedRequest(
      List<FusedBranch> branches,
      Fusion fusion,
      int k,
      int offset,
      Optional<Filter> filter,
      SearchMode mode,
      Projection projection) {
    this(branches, fusion, k, offset, filter, mode, projection, Optional.empty(), Optional.empty());
  }

  /** The k best by reciprocal ranks, without a filter, with ids only. */
  public static FusedRequest of(int k, FusedBranch... branches) {
    return new FusedRequest(
        List.of(branches),
        Fusion.RRF,
        k,
        0,
        Optional.empty(),
        SearchMode.APPROXIMATE,
        Projection.ID_ONLY);
  }

  /**
   * A hybrid search from one text, which a node matches in the collection's one text field, and
   * embeds for its one vector field with a model. The branches are in that order. The search
   * follows a change of model, even if the schema is older.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the schema has none or several
   *     of either
   */
  public static FusedRequest ofText(CollectionSchema schema, MatchQuery query, int k) {
    FusedRequest named =
        ofText(DefaultFields.hybridText(schema), DefaultFields.hybridVector(schema), query, k);
    FusedBranch following = named.branches.get(1).withQuery(new TextQuery(query.text(), true));
    return named.withBranches(List.of(named.branches.get(0), following));
  }

  /** As {@link #ofText(CollectionSchema, MatchQuery, int)}, in these two fields. */
  public static FusedRequest ofText(String textField, String vectorField, MatchQuery query, int k) {
    int candidates = defaultCandidates(k, MIN_BRANCHES);
    return of(
        k,
        FusedBranch.of(textField, query, candidates),
        FusedBranch.of(vectorField, new TextQuery(query.text()), candidates));
  }

  /** The larger of 100 and k, but no more than each of so many branches may find. */
  public static int defaultCandidates(int k, int branches) {
    return defaultCandidates(k, branches, Optional.empty());
  }

  /** The default number of candidates for each branch, in a search that may group its hits. */
  public static int defaultCandidates(int k, int branches, Optional<Grouping> grouping) {
    int share = Selection.MAX_K / Math.max(1, branches) / grouping.map(Grouping::size).orElse(1);
    return Math.min(Math.max(1, share), Math.max(DEFAULT_CANDIDATES, k));
  }

  /**
   * This request with the vector of each {@link TextQuery} in its place.
   *
   * @throws VicinalException as {@link #check} and {@link VectorCollection#embed} do
   */
  public FusedRequest resolve(VectorCollection collection) {
    if (branches.stream().noneMatch(branch -> branch.query() instanceof TextQuery)) {
      return this;
    }
    check(collection.schema());
    return withBranches(branches.stream().map(branch -> embedded(branch, collection)).toList());
  }

  private static FusedBranch embedded(FusedBranch branch, VectorCollection collection) {
    return branch.query() instanceof TextQuery text
        ? branch.withQuery(collection.embed(branch.vectorField(), List.of(text)).get(0))
        : branch;
  }

  /** This request with other branches. */
  public FusedRequest withBranches(List<FusedBranch> others) {
    return new FusedRequest(others, fusion, k, offset, filter, mode, projection, grouping, rerank);
  }

  /** This request with another fusion. */
  public FusedRequest by(Fusion other) {
    return new FusedRequest(branches, other, k, offset, filter, mode, projection, grouping, rerank);
  }

  /** This request among the records that pass the filter. */
  public FusedRequest where(Filter condition) {
    return new FusedRequest(
        branches, fusion, k, offset, Optional.of(condition), mode, projection, grouping, rerank);
  }

  /**
   * This request for the k neighbours after so many better ones. The branches keep their
   * candidates, so give them enough for the last page.
   */
  public FusedRequest offset(int better) {
    return new FusedRequest(
        branches, fusion, k, better, filter, mode, projection, grouping, rerank);
  }

  /**
   * This request for the k best groups of records that share the value of an attribute, such as the
   * chunks of a document.
   *
   * <p>Each branch finds as many groups as it has candidates, as {@link SearchRequest#groupBy}
   * does, and ranks them by their nearest records. These rankings are fused into the scores of the
   * groups, so a group gains from every branch, even if each has found another of its records. The
   * records that the branches have found are fused too, and each group returns its best ones.
   *
   * @param size at most so many neighbours of each group, from 1
   */
  public FusedRequest groupBy(String attribute, int size) {
    return new FusedRequest(
        branches,
        fusion,
        k,
        offset,
        filter,
        mode,
        projection,
        Optional.of(new Grouping(attribute, size)),
        rerank);
  }

  /**
   * This request for the k neighbours, or groups, that a model on the node scores best. The
   * branches keep their candidates.
   */
  public FusedRequest rerank(Rerank stage) {
    return new FusedRequest(
        branches, fusion, k, offset, filter, mode, projection, grouping, Optional.of(stage));
  }

  /** This request in the given mode. */
  public FusedRequest in(SearchMode searchMode) {
    return new FusedRequest(
        branches, fusion, k, offset, filter, searchMode, projection, grouping, rerank);
  }

  /** This request returning the given fields. */
  public FusedRequest returning(Projection fields) {
    return new FusedRequest(branches, fusion, k, offset, filter, mode, fields, grouping, rerank);
  }

  /** The searches whose neighbours are fused, in the order of the branches. */
  public List<SearchRequest> searches() {
    return branches.stream()
        .map(branch ->
            new SearchRequest(
                branch.vectorField(),
                branch.query(),
                new Selection(
                    branch.candidates(), 0, branch.maxDistance(), grouping, Optional.empty()),
                filter,
                branch.effort(),
                mode,
                projection))
        .toList();
  }

  /**
   * Refuses a request that does not fit a schema. Whether its filter does is said by {@link
   * io.vicinal.api.filter.FilterBinding}.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} or {@link ErrorCode#INVALID_VECTOR},
   *     naming the branch by its number from 0
   */
  public void check(CollectionSchema schema) {
    grouping.ifPresent(groups -> groups.check(schema));
    List<SearchRequest> searches = searches();
    for (int i = 0; i < searches.size(); i++) {
      try {
        searches.get(i).check(schema);
      } catch (VicinalException e) {
        throw new VicinalException(e.code(), "branch " + i + ": " + e.getMessage(), e);
      }
    }
  }

  /** The highlights of a column are one list, however many branches search it. */
  private static void requireOneUnit(List<FusedBranch> branches) {
    List<OffsetUnit> units =
        branches.stream()
            .map(FusedBranch::query)
            .flatMap(query ->
                query instanceof MatchQuery match ? match.highlight().stream() : Stream.empty())
            .distinct()
            .toList();
    if (units.size() > 1) {
      throw refused("Cannot highlight in the units " + units + "; expected one for all branches");
    }
  }

  private static VicinalException refused(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
