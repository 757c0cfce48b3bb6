package io.vicinal.protocol;

import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.search.ReadOptionsJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page over Flight: the keys of {@link ScanOptions}, a collection, and how it is read. */
public record FlightPageRequest(
    String collection,
    @Nullable Projection fields,
    @Nullable String filter,
    Long limit,
    @Nullable List<SortKey> orderBy,
    @Nullable String cursor,
    @Nullable ReadOptionsJson read) {
  /** The key of the schema's metadata that has the next cursor, on all pages but the last. */
  public static final String NEXT = "vicinal.next";

  /** Refuses a request without collection or limit. */
  public FlightPageRequest {
    collection = Required.present(collection, "collection");
    limit = Required.present(limit, "limit");
  }

  /** The JSON form of a request. */
  public static FlightPageRequest of(
      String collection, PageRequest request, @Nullable ReadOptionsJson read) {
    return new FlightPageRequest(
        collection,
        request.projection(),
        request.filter().map(FilterText::toSql).orElse(null),
        request.limit(),
        request.orderBy().stream().map(SortKey::of).toList(),
        request.cursor().orElse(null),
        read);
  }

  /** The request. */
  public PageRequest toRequest() {
    return new ScanOptions(fields, filter, limit, orderBy, cursor).toRequest(limit);
  }
}
