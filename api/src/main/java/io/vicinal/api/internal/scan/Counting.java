package io.vicinal.api.internal.scan;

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
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.api.internal.size.HeapSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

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
        request.fields().stream().map(field -> new Tally(field, collection.schema())).toList();
    Projection fields =
        new Projection(
            Projection.Kind.NAMED,
            tallies.stream().map(tally -> tally.path.attribute().name()).distinct().toList());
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
    ValuePath path = ValuePath.of(schema, field);
    AttributeType type = path.type();
    AttributeType values = type instanceof AttributeType.Array list ? list.element() : type;
    if (!values.isOrdered() && !path.isInJson()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a facet of '%s', of type %s; expected text, numbers, booleans, times or a list of them"
                  .formatted(field, TypeText.format(type))
              + ", or a path to such values, as in metadata.source");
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
    private static final SortField BY_VALUE = SortField.ascending("value");

    private final String field;
    private final AttributeType type;
    private final ValuePath path;
    private final Map<Object, Long> counts = new HashMap<>();
    private final RequestMeter meter = RequestMeter.current();
    private long missing;

    Tally(String field, CollectionSchema schema) {
      this.field = field;
      this.type = facetType(schema, field);
      this.path = ValuePath.of(schema, field);
    }

    void add(VectorRecord record) {
      Set<Object> values = path.facetValues(record.attributes().get(path.attribute().name()));
      missing += values.isEmpty() ? 1 : 0;
      for (Object value : values) {
        if (counts.merge(value, 1L, Long::sum) == 1) {
          meter.take(ENTRY_BYTES + HeapSize.ofValue(value));
        }
      }
    }

    /** In JSON, booleans come before numbers, and these before strings. */
    private byte[] sortKey(Object value, long count) {
      SortKeyWriter key = new SortKeyWriter().add(BY_COUNT, ScalarType.INT64, count);
      if (!path.isInJson()) {
        return key.add(BY_VALUE, type, value).finish();
      }
      Object scalar = ValuePath.scalar(value);
      if (scalar instanceof Number number) {
        return key.add(BY_VALUE, ScalarType.INT32, 1)
            .add(BY_VALUE, ScalarType.FLOAT64, number.doubleValue())
            .add(BY_VALUE, ScalarType.INT64, number.longValue())
            .finish();
      }
      return key.add(BY_VALUE, ScalarType.INT32, scalar instanceof Boolean ? 0 : 2)
          .add(BY_VALUE, ScalarType.STRING, scalar.toString())
          .finish();
    }

    Facet top(int limit) {
      TopN<ValueCount> top = new TopN<>(limit);
      counts.forEach((value, count) -> {
        byte[] key = sortKey(value, count);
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
