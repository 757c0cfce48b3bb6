package io.vicinal.protocol.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Fusion;
import io.vicinal.api.Grouping;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Projection;
import io.vicinal.api.QueryVector;
import io.vicinal.api.Rerank;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.search.DefaultFields;
import io.vicinal.protocol.json.NamedConstant;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.records.SparseVectorJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches whose neighbours are fused: {@code {"branches": [{"field": "title", "vector": [0.1]},
 * {"field": "text", "vector": [0.2, 0.3]}], "k": 10}}. In place of the branches, one text stands
 * for a keyword branch and a vector branch: {@code {"text": "whales", "k": 10}}.
 *
 * @param branches the searches
 * @param fusion how their neighbours become one list; rrf if absent
 * @param constant that of rrf; 60 if absent
 * @param k number of neighbours wanted
 * @param offset how many better neighbours are left out before the k; 0 if absent. A page that ends
 *     beyond the first 100 results also needs the key {@code candidates}
 * @param filter a condition in SQL, for every branch; none if absent
 * @param mode of every branch; approximate if absent
 * @param fields what is returned of each neighbour, only the id if absent
 * @param highlight that of every keyword branch which has none of its own
 * @param candidates those of every branch which has none of its own
 * @param text is matched and embedded
 * @param textField where it is matched; the only column with a text index if absent
 * @param vectorField where its vector is searched; the only field with a model if absent
 * @param operator which records match it; those with any term if absent
 * @param prefix whether its last word also matches longer words; it does not if absent
 * @param fuzzy whether its words also match with typing errors; they do not if absent
 * @param textMaxDistance the largest distance in the keyword branch of that text; any if absent
 * @param vectorMaxDistance the same in its vector branch
 * @param groupBy the attribute whose values neighbours are grouped by; they are not if absent
 * @param groupSize at most so many neighbours of each group; 1 if absent
 * @param rerank the model that chooses among the best neighbours; none does if absent
 */
public record HybridSearchRequest(
    @Nullable List<BranchJson> branches,
    @Nullable FusionName fusion,
    @Nullable Integer constant,
    Integer k,
    @Nullable Integer offset,
    @Nullable String filter,
    @Nullable SearchMode mode,
    @Nullable Projection fields,
    @Nullable OffsetUnit highlight,
    @Nullable Integer candidates,
    @Nullable String text,
    @Nullable String textField,
    @Nullable String vectorField,
    @Nullable Operator operator,
    @Nullable Boolean prefix,
    @Nullable Boolean fuzzy,
    @Nullable Float textMaxDistance,
    @Nullable Float vectorMaxDistance,
    @Nullable String groupBy,
    @Nullable Integer groupSize,
    @Nullable RerankJson rerank) {

  /** Refuses a request without a query or k, and a constant of another fusion than rrf. */
  public HybridSearchRequest {
    if ((branches == null) == (text == null)) {
      throw Invalid.argument("expected exactly one of the keys 'branches' and 'text'");
    }
    if (branches != null) {
      branches = Required.elements(branches, "branches");
      if (textField != null || vectorField != null) {
        throw Invalid.argument(
            "key 'textField' or 'vectorField' beside 'branches'; expected 'field' in each branch");
      }
      Optional<String> misplaced = new MatchKeys(operator, prefix, fuzzy, null).firstChosen();
      if (misplaced.isPresent()) {
        throw Invalid.argument(
            "key '%s' beside 'branches'; expected it in a branch".formatted(misplaced.get()));
      }
      if (textMaxDistance != null || vectorMaxDistance != null) {
        throw Invalid.argument(
            "key 'textMaxDistance' or 'vectorMaxDistance' beside 'branches'; expected 'maxDistance'"
                + " in each branch");
      }
      if (highlight != null && branches.stream().allMatch(branch -> branch.match() == null)) {
        throw Invalid.argument(
            "key 'highlight' without a branch with the key 'match'; add one, or leave it out");
      }
    }
    k = Required.present(k, "k");
    fusion(fusion, constant);
    GroupKeys.check(groupBy, groupSize);
  }

  /** The JSON form of a request. */
  public static HybridSearchRequest of(FusedRequest request) {
    boolean reciprocal = request.fusion() instanceof Fusion.ReciprocalRank;
    return new HybridSearchRequest(
        request.branches().stream().map(BranchJson::of).toList(),
        reciprocal ? FusionName.RRF : FusionName.WEIGHTED,
        request.fusion() instanceof Fusion.ReciprocalRank rrf ? rrf.constant() : null,
        request.k(),
        request.offset() == 0 ? null : request.offset(),
        request.filter().map(FilterText::toSql).orElse(null),
        request.mode(),
        request.projection(),
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        request.grouping().map(Grouping::attribute).orElse(null),
        request.grouping().map(Grouping::size).orElse(null),
        request.rerank().map(RerankJson::of).orElse(null));
  }

  /**
   * The request; whether it fits a schema is checked by the search, but for the vectors' notation.
   *
   * @throws VicinalException naming the branch and the key that are wrong
   */
  public FusedRequest toRequest(CollectionSchema schema) {
    List<FusedBranch> read = new ArrayList<>();
    List<BranchJson> written =
        text == null ? Required.present(branches, "branches") : branchesOf(text, schema);
    Optional<Grouping> grouping = GroupKeys.grouping(groupBy, groupSize);
    Optional<Rerank> stage = Optional.ofNullable(rerank).map(RerankJson::toRerank);
    int defaultCandidates =
        candidates == null
            ? FusedRequest.defaultCandidates(
                stage.map(Rerank::candidates).orElse(k), written.size(), grouping)
            : candidates;
    // Beyond this end, a default would depend on the page, and pages of different lists overlap.
    int pagesEnd = FusedRequest.defaultCandidates(1, written.size(), grouping);
    boolean isLatePage =
        stage.isEmpty() && offset != null && offset > 0 && (long) offset + k > pagesEnd;
    for (BranchJson branch : written) {
      String owner = "branch " + read.size();
      if (isLatePage && candidates == null && branch.candidates() == null) {
        throw Invalid.argument(
            ("%s: no key 'candidates' in a search whose 'offset' and 'k' exceed %d together;"
                    + " expected one, the same for every page")
                .formatted(owner, pagesEnd));
      }
      read.add(branch.toBranch(schema, owner, defaultCandidates, highlight));
    }
    return new FusedRequest(
        read,
        fusion(fusion, constant),
        k,
        offset == null ? 0 : offset,
        Optional.ofNullable(filter).map(FilterParser::parse),
        mode == null ? SearchMode.APPROXIMATE : mode,
        fields == null ? Projection.ID_ONLY : fields,
        grouping,
        stage);
  }

  /** The fusion of the two keys, either of which may be absent. */
  static Fusion fusion(@Nullable FusionName name, @Nullable Integer constant) {
    if (name != FusionName.WEIGHTED) {
      return constant == null ? Fusion.RRF : new Fusion.ReciprocalRank(constant);
    }
    // Generated clients always send the default.
    if (constant != null && !Fusion.RRF.equals(new Fusion.ReciprocalRank(constant))) {
      throw Invalid.argument(
          "key 'constant' with the fusion 'weighted'; expected it with 'rrf' only");
    }
    return Fusion.WEIGHTED;
  }

  private List<BranchJson> branchesOf(String query, CollectionSchema schema) {
    String matched = textField == null ? DefaultFields.hybridText(schema) : textField;
    String embedded = vectorField == null ? DefaultFields.hybridVector(schema) : vectorField;
    return List.of(
        BranchJson.matching(
            matched, query, new MatchKeys(operator, prefix, fuzzy, null), textMaxDistance),
        BranchJson.embedding(embedded, query, vectorMaxDistance));
  }

  /** The fusions by name. */
  public enum FusionName implements NamedConstant {
    /** {@link Fusion.ReciprocalRank}. */
    RRF,
    /** {@link Fusion.WeightedScores}. */
    WEIGHTED
  }

  /**
   * One of the searches.
   *
   * @param field the vector field; may be absent where the collection has one only
   * @param vector the query vector
   * @param sparse the query in a sparse field, in place of a vector
   * @param text what the field's model makes the vector of
   * @param match a text whose terms are searched in a text field, in place of a vector
   * @param operator which records match it; those with any term if absent
   * @param prefix whether its last word also matches longer words; it does not if absent
   * @param fuzzy whether its words also match with typing errors; they do not if absent
   * @param highlight the unit of the offsets of its matches; none are returned if absent
   * @param candidates how many neighbours the branch finds; the larger of 100 and k if absent, but
   *     no more than its share of what all branches may find
   * @param weight how much the branch counts; 1 if absent
   * @param ef width of the index search; as wide as the field says if absent
   * @param recallTarget in place of ef: as wide as finds that share of the true neighbours
   * @param maxDistance how far a candidate may be; any distance if absent
   */
  public record BranchJson(
      @Nullable String field,
      @Nullable JsonNode vector,
      @Nullable SparseVectorJson sparse,
      @Nullable String text,
      @Nullable String match,
      @Nullable Operator operator,
      @Nullable Boolean prefix,
      @Nullable Boolean fuzzy,
      @Nullable OffsetUnit highlight,
      @Nullable Integer candidates,
      @Nullable Double weight,
      @Nullable Integer ef,
      @Nullable Double recallTarget,
      @Nullable Float maxDistance) {
    /** Refuses a request without a query, and one with two. */
    public BranchJson {
      if (Stream.of(vector != null, sparse != null, text != null, match != null)
              .filter(is -> is)
              .count()
          != 1) {
        throw Invalid.argument(
            "expected exactly one of the keys 'match', 'text', 'vector' and 'sparse'");
      }
      new MatchKeys(operator, prefix, fuzzy, highlight).check(match);
      EffortKeys.check(ef, recallTarget);
    }

    static BranchJson matching(
        String field, String text, MatchKeys keys, @Nullable Float farthest) {
      return new BranchJson(
          field,
          null,
          null,
          null,
          text,
          keys.operator(),
          keys.prefix(),
          keys.fuzzy(),
          null,
          null,
          null,
          null,
          null,
          farthest);
    }

    static BranchJson embedding(String field, String text, @Nullable Float farthest) {
      return new BranchJson(
          field, null, null, text, null, null, null, null, null, null, null, null, null, farthest);
    }

    static BranchJson of(FusedBranch branch) {
      QueryVector query = branch.query();
      MatchKeys keys = MatchKeys.of(query);
      return new BranchJson(
          FieldChoice.sent(branch.vectorField(), query),
          query instanceof DenseVector dense ? RecordCodec.encodeVector(dense) : null,
          query instanceof SparseVector one ? SparseVectorJson.of(one) : null,
          query instanceof TextQuery embedded ? embedded.text() : null,
          MatchKeys.match(query),
          keys.operator(),
          keys.prefix(),
          keys.fuzzy(),
          keys.highlight(),
          branch.candidates(),
          branch.weight(),
          EffortKeys.ef(branch.effort()),
          EffortKeys.recallTarget(branch.effort()),
          branch.maxDistance().orElse(null));
    }

    FusedBranch toBranch(
        CollectionSchema schema,
        String owner,
        int defaultCandidates,
        @Nullable OffsetUnit defaultUnit) {
      QueryVector query = query(owner, highlight == null ? defaultUnit : highlight);
      return new FusedBranch(
          of(owner, () -> FieldChoice.of(schema, field, query)),
          query,
          candidates == null ? defaultCandidates : candidates,
          weight == null ? 1 : weight,
          of(owner, () -> EffortKeys.effort(ef, recallTarget)),
          Optional.ofNullable(maxDistance));
    }

    private QueryVector query(String owner, @Nullable OffsetUnit unit) {
      if (text != null) {
        return of(owner, () -> new TextQuery(text));
      }
      if (match != null) {
        return of(owner, () -> new MatchKeys(operator, prefix, fuzzy, unit).query(match));
      }
      return sparse != null
          ? sparse.toVector(owner)
          : RecordCodec.decodeVector(Required.present(vector, "vector"), owner);
    }

    private static <T> T of(String owner, Supplier<T> part) {
      try {
        return part.get();
      } catch (VicinalException e) {
        throw new VicinalException(e.code(), owner + ": " + e.getMessage(), e);
      }
    }
  }
}
