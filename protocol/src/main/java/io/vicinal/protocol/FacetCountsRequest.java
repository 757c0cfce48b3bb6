package io.vicinal.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FacetResult;
import io.vicinal.api.FacetResult.Facet;
import io.vicinal.api.FacetResult.ValueCount;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.api.internal.scan.Counting;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.records.ValueJson;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FacetRequest}: {@code {"fields": ["genre"], "filter": "year > 2000"}}.
 *
 * @param fields the attributes
 * @param filter a condition in SQL; none if absent
 * @param limit the most values of each; {@value FacetRequest#DEFAULT_LIMIT} if absent
 */
public record FacetCountsRequest(
    List<String> fields, @Nullable String filter, @Nullable Integer limit) {
  /** Refuses a request without fields. */
  public FacetCountsRequest {
    fields = Required.elements(fields, "fields");
  }

  /** The JSON form of a request. */
  public static FacetCountsRequest of(FacetRequest request) {
    return new FacetCountsRequest(
        request.fields(), request.filter().map(FilterText::toSql).orElse(null), request.limit());
  }

  /** Counts. */
  public Answer applyTo(VectorCollection collection) {
    FacetResult result =
        collection.facets(
            new FacetRequest(
                fields,
                Optional.ofNullable(filter).map(FilterParser::parse),
                limit == null ? FacetRequest.DEFAULT_LIMIT : limit));
    return new Answer(
        result.count(),
        result.facets().stream().map(each -> FacetPart.of(each, collection.schema())).toList());
  }

  /** A {@link FacetResult}. */
  public record Answer(long count, List<FacetPart> facets) {
    /** The result. */
    public FacetResult toResult(CollectionSchema schema) {
      return new FacetResult(count, facets.stream().map(each -> each.toFacet(schema)).toList());
    }
  }

  /** A {@link Facet}. */
  public record FacetPart(String field, List<ValuePart> values, long distinct, long missing) {
    static FacetPart of(Facet facet, CollectionSchema schema) {
      AttributeType type = Counting.facetType(schema, facet.field());
      List<ValuePart> values =
          facet.values().stream()
              .map(each -> new ValuePart(ValueJson.encode(type, each.value()), each.count()))
              .toList();
      return new FacetPart(facet.field(), values, facet.distinct(), facet.missing());
    }

    Facet toFacet(CollectionSchema schema) {
      AttributeType type = Counting.facetType(schema, field);
      ValuePath path = ValuePath.of(schema, field);
      List<ValueCount> counts =
          values.stream()
              .map(each ->
                  new ValueCount(
                      path.received(ValueJson.decode(type, each.value(), field)), each.count()))
              .toList();
      return new Facet(field, counts, distinct, missing);
    }
  }

  /** A {@link ValueCount}, with the value as records have it. */
  public record ValuePart(JsonNode value, long count) {}
}
