package io.vicinal.api.internal;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FacetResult;
import io.vicinal.api.FacetResult.Facet;
import io.vicinal.api.FacetResult.ValueCount;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SortField;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the records of a scan, in all or by their values. */
public final class Counting {
  private Counting() {}

  /** See {@link VectorCollection#count}. */
  public static long records(Optional<Filter> filter, Function<ScanRequest, RecordCursor> source) {
    return drain(
        source.apply(new ScanRequest(filter, Projection.ID_ONLY, OptionalLong.empty())),
        record -> {});
  }

  /** See {@link VectorCollection#facets}. */
  public static FacetResult facets(FacetRequest request, VectorCollection collection) {
    List<Tally> tallies =
        request.fields().stream()
            .map(field -> new Tally(field, facetType(collection.schema(), field)))
            .toList();
    Projection fields = new Projection(Projection.Kind.NAMED, request.fields());
    long count =
        drain(
            collection.scan(new ScanRequest(request.filter(), fields, OptionalLong.empty())),
            record -> tallies.forEach(tally -> tally.add(record)));
    return new FacetResult(
        count, tallies.stream().map(tally -> tally.top(request.limit())).toList());
  }

  /**
   * The type of the values of an attribute's facet.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, or {@link ErrorCode#INVALID_ARGUMENT}
   *     if it can have no facet
   */
  public static AttributeType facetType(CollectionSchema schema, String field) {
    if (field.equals(schema.idColumn())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a facet of '%s', the primary key, would count each value once; expected an attribute"
              .formatted(field));
    }
    AttributeType type = schema.attribute(field).type();
    AttributeType values = type instanceof AttributeType.Array list ? list.element() : type;
    if (!values.isOrdered()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a facet of '%s', of type %s; expected text, numbers, booleans, times or a list of them"
              .formatted(field, TypeText.format(type)));
    }
    return values;
  }

  /** Reads and closes a scan, which is charged one record at a time; says how many there were. */
  static long drain(RecordCursor scan, Consumer<VectorRecord> action) {
    long count = 0;
    try (scan;
        RequestMeter record = RequestMeter.current().part()) {
      for (; scan.hasNext(); count++) {
        record.requireWanted();
        action.accept(record.call(scan::next));
        record.clear();
      }
    }
    return count;
  }

  /** The counts of one attribute so far. */
  private static final class Tally {
    /** An entry of the map, with its count. */
    private static final long ENTRY_BYTES = 72;

    private static final SortField BY_COUNT = SortField.descending("count");

    private final String field;
    private final AttributeType type;
    private final Map<Object, Long> counts = new HashMap<>();
    private final RequestMeter meter = RequestMeter.current();
    private long missing;

    Tally(String field, AttributeType type) {
      this.field = field;
      this.type = type;
    }

    void add(VectorRecord record) {
      Set<Object> values = distinctValues(record.attributes().get(field));
      missing += values.isEmpty() ? 1 : 0;
      for (Object value : values) {
        if (counts.merge(value, 1L, Long::sum) == 1) {
          meter.take(ENTRY_BYTES + HeapSize.ofValue(value));
        }
      }
    }

    private static Set<Object> distinctValues(@Nullable Object value) {
      if (value instanceof List<?> list) {
        return list.stream()
            .filter(Objects::nonNull)
            .map(Tally::unsignedZero)
            .collect(Collectors.toSet());
      }
      return value == null ? Set.of() : Set.of(unsignedZero(value));
    }

    private static Object unsignedZero(Object value) {
      if (value instanceof Float number) {
        return number + 0f;
      }
      return value instanceof Double number ? (Object) (number + 0.0) : value;
    }

    Facet top(int limit) {
      SortField byValue = SortField.ascending(field);
      TopN<ValueCount> top = new TopN<>(limit);
      counts.forEach(
          (value, count) -> {
            byte[] key =
                new SortKeyWriter()
                    .add(BY_COUNT, ScalarType.INT64, count)
                    .add(byValue, type, value)
                    .finish();
            if (top.admits(key)) {
              top.add(key, new ValueCount(value, count), 0);
            }
          });
      List<ValueCount> values = new ArrayList<>();
      while (!top.isEmpty()) {
        values.add(top.take());
      }
      return new Facet(field, values, counts.size(), missing);
    }
  }
}
