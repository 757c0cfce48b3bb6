package io.vicinal.protocol;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.search.ReadOptionsJson;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A scan as JSON: {@code {"collection": "glosses", "fields": ["title"], "limit": 100}}.
 *
 * @param collection the collection read
 * @param shard which of its shards, from 0; all of them, one after the other, if absent
 * @param shards how many the collection had when {@code shard} was chosen, so that the scan has the
 *     same records after a split; as many as it was created with if absent
 * @param fields what is returned beside the id; everything if absent
 * @param filter a condition in SQL; none if absent
 * @param limit at most so many records, of all shards together if none is named; all if absent. A
 *     scan that is planned for several readers has the limit at each of its endpoints
 * @param read how the shards are read; by the defaults if absent
 * @param orderBy the order of which the first records are wanted, in it; needs a limit of 1 to
 *     {@value #MAX_ORDERED}. Any records, in any order, if absent
 * @param aggregates what is wanted in place of the records: one row, with a column for each
 * @param digests asks for digests in place of the records
 */
public record FlightScanRequest(
    String collection,
    @Nullable Integer shard,
    @Nullable Integer shards,
    @Nullable Projection fields,
    @Nullable String filter,
    @Nullable Long limit,
    @Nullable ReadOptionsJson read,
    @Nullable List<SortKey> orderBy,
    @Nullable List<AggregateJson> aggregates,
    @Nullable DigestJson digests) {
  /** The largest limit of a scan in an order: a node keeps so many records on its heap. */
  public static final int MAX_ORDERED = 10_000;

  /** The most keys of an order, and the most aggregates: a node keeps values for each. */
  public static final int MAX_TERMS = 32;

  /** Refuses a request without collection, a negative shard, and keys that exclude each other. */
  public FlightScanRequest {
    collection = Required.present(collection, "collection");
    if (shard != null && shard < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "shard is " + shard + "; expected 0 or more");
    }
    if (shards != null && shards < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "shards is " + shards + "; expected 1 or more");
    }
    orderBy = orderBy == null ? null : terms(orderBy, "orderBy");
    if (orderBy != null && (limit == null || limit < 1 || limit > MAX_ORDERED)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key 'orderBy' with limit " + limit + "; expected a limit of 1.." + MAX_ORDERED);
    }
    aggregates = aggregates == null ? null : terms(aggregates, "aggregates");
    if (aggregates != null && (aggregates.isEmpty() || fields != null || limit != null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key 'aggregates' is empty, or stands beside 'fields', 'limit' or 'orderBy'; expected one"
              + " or more, and none of these");
    }
    if (digests != null && (fields != null || limit != null || aggregates != null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key 'digests' stands beside 'fields', 'limit', 'orderBy' or 'aggregates'; expected none"
              + " of these");
    }
  }

  private static <T> List<T> terms(List<T> terms, String key) {
    if (terms.size() > MAX_TERMS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key '" + key + "' has " + terms.size() + " elements; expected at most " + MAX_TERMS);
    }
    return Required.elements(terms, key);
  }

  /** The scan of a whole collection. */
  public static FlightScanRequest all(String collection) {
    return new FlightScanRequest(collection, null, null, null, null, null, null, null, null, null);
  }

  /** The JSON form of a request. */
  public static FlightScanRequest of(String collection, ScanRequest request) {
    return new FlightScanRequest(
        collection,
        null,
        null,
        request.projection(),
        request.filter().map(FilterText::toSql).orElse(null),
        request.limit().isPresent() ? request.limit().getAsLong() : null,
        null,
        null,
        null,
        null);
  }

  /** The aggregates of the records that pass a filter. */
  public static FlightScanRequest of(
      String collection, Optional<Filter> filter, List<AggregateJson> aggregates) {
    String condition = filter.map(FilterText::toSql).orElse(null);
    return new FlightScanRequest(
        collection, null, null, null, condition, null, null, null, aggregates, null);
  }

  /** The digests of all records. */
  public static FlightScanRequest of(String collection, DigestJson digests) {
    return new FlightScanRequest(
        collection, null, null, null, null, null, null, null, null, digests);
  }

  /** This scan, which has a limit, of the first records in an order. */
  public FlightScanRequest orderedBy(List<SortKey> order) {
    return new FlightScanRequest(
        collection, shard, shards, fields, filter, limit, read, order, aggregates, digests);
  }

  /**
   * This scan of one shard.
   *
   * @param name that of the collection, or of the snapshot that was meant at this moment
   * @param count of its shards at this moment
   * @param first that it was created with. This count is left out, since older clients and nodes
   *     refuse the key
   */
  public FlightScanRequest ofShard(String name, int number, int count, int first) {
    return new FlightScanRequest(
        name,
        number,
        count == first ? null : count,
        fields,
        filter,
        limit,
        read,
        orderBy,
        aggregates,
        digests);
  }

  /**
   * The number of shards that it is planned for, of a collection that had so many at first, and
   * now.
   */
  public int shardsOr(int first, int present) {
    return Objects.requireNonNullElse(shards, shard == null ? present : first);
  }

  /** This scan with read options, or without any. */
  public FlightScanRequest reading(@Nullable ReadOptionsJson options) {
    return new FlightScanRequest(
        collection, shard, shards, fields, filter, limit, options, orderBy, aggregates, digests);
  }

  /** What is returned beside the id. */
  public Projection projection() {
    return fields == null ? Projection.ALL : fields;
  }

  /** The request, without its shard, its order and its aggregates. */
  public ScanRequest toRequest() {
    return new ScanRequest(
        Optional.ofNullable(filter).map(FilterParser::parse),
        projection(),
        limit == null ? OptionalLong.empty() : OptionalLong.of(limit));
  }
}
