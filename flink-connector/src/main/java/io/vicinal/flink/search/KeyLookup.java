package io.vicinal.flink.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.RecordRows;
import io.vicinal.flink.columns.RowKey;
import io.vicinal.flink.columns.TableColumns.Column;
import io.vicinal.flink.compat.TimeDigits;
import io.vicinal.flink.connection.Patience;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the row of a primary key.
 *
 * <p>Flink hands over every equality of the join's condition as a key, and does not check them
 * again: they are compared here.
 */
final class KeyLookup implements Lookup<RowData, KeyLookup.Request> {
  private static final long serialVersionUID = 1L;

  private final JoinedTable table;

  /** For each key, the position of its column in the table's rows. */
  private final int[] keys;

  private transient @Nullable Opened opened;

  /** Flink makes a row of keys for each call, of values that it has copied. */
  record Request(RecordId id, GenericRowData keys) {}

  private record Opened(RecordRows rows, RowKey key) {}

  private KeyLookup(JoinedTable table, int[] keys) {
    this.table = table;
    this.keys = keys;
  }

  /**
   * Looks rows up by the columns at some positions.
   *
   * @throws ValidationException if the primary key is not among them or is declared coarser than it
   *     is stored, or a nested value is among them
   */
  static LookupExecutor<RowData, ?> of(JoinedTable table, int[] keys, Patience patience) {
    KeyLookup lookup = new KeyLookup(table, keys);
    List<Column> columns = lookup.columns();
    List<String> key = table.rows().table().key();
    if (!columns.stream().map(Column::name).toList().containsAll(key)
        || columns.stream().anyMatch(KeyLookup::isNested)) {
      throw Misfits.of(
          ("a lookup by %s in %s; expected an equality with the primary key '%s',"
                  + " and none of nested values")
              .formatted(columns, table.target(), String.join("' and '", key)));
    }
    columns.stream().filter(each -> key.contains(each.name())).forEach(KeyLookup::requireExact);
    return new LookupExecutor<>(table.target(), patience, lookup);
  }

  /** A scan shows such a key truncated, and no id can be made of what is left. */
  private static void requireExact(Column column) {
    Optional<DataType> finer = ColumnTypes.finer(column.type());
    if (finer.isPresent()) {
      boolean declarable = TimeDigits.KNOWN || !column.type().is(LogicalTypeFamily.TIME);
      String remedy = declarable ? "declare it as " + finer.get() : "use the catalog's table";
      throw Misfits.of(
          "a lookup by the key column %s would miss records with more digits; %s"
              .formatted(column, remedy));
    }
  }

  private List<Column> columns() {
    return IntStream.of(keys).mapToObj(table.rows().columns()::get).toList();
  }

  private static boolean isNested(Column column) {
    return column.type().is(LogicalTypeFamily.CONSTRUCTED) || ColumnTypes.isVariant(column.type());
  }

  @Override
  public void open(CollectionSchema schema, MetricGroup metrics) {
    RecordRows rows = table.rows().open(schema);
    opened = new Opened(rows, new RowKey(rows.binding(), columns()));
  }

  private Opened opened() {
    return Objects.requireNonNull(opened, "asked before open");
  }

  @Override
  public Optional<Request> request(RowData input) {
    try {
      return Optional.of(new Request(opened().key().id(input), (GenericRowData) input));
    } catch (VicinalException e) {
      // No record has such a key: it is empty, too long, or beyond its type.
      return Optional.empty();
    }
  }

  @Override
  public List<Collection<RowData>> execute(RemoteCollection collection, List<Request> requests) {
    opened().rows().requireReadable(collection.schema());
    List<RecordId> ids = requests.stream().map(Request::id).distinct().toList();
    Map<RecordId, VectorRecord> found = new HashMap<>();
    table
        .parsedFilter()
        .map(filter -> passing(collection, ids, filter))
        .orElseGet(() -> collection.get(ids, opened().rows().projection()))
        .forEach(record -> found.put(record.id(), record));
    return requests.stream().map(request -> answer(request, found)).toList();
  }

  /** A read by id takes no filter; a scan that names its ids looks at no other records either. */
  private List<VectorRecord> passing(
      RemoteCollection collection, List<RecordId> ids, Filter filter) {
    Filter named =
        new Filter.In(
            FieldReference.of(collection.schema().idColumn()),
            ids.stream().map(RecordRows::value).toList());
    ScanRequest request =
        ScanRequest.ALL
            .where(new Filter.And(List.of(named, filter)))
            .returning(opened().rows().projection());
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(request)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private Collection<RowData> answer(Request request, Map<RecordId, VectorRecord> found) {
    VectorRecord record = found.get(request.id());
    if (record == null) {
      return List.of();
    }
    GenericRowData row = opened().rows().read(record);
    boolean matches =
        IntStream.range(0, keys.length)
            .allMatch(i -> equal(request.keys().getField(i), row.getField(keys[i])));
    return matches ? List.of(row) : List.of();
  }

  /** As {@code =} of Flink's SQL: the two zeros are equal, and NaN is to nothing. */
  private static boolean equal(Object key, Object value) {
    if ((key instanceof Double || key instanceof Float) && value instanceof Number number) {
      return ((Number) key).doubleValue() == number.doubleValue();
    }
    return Objects.deepEquals(key, value);
  }
}
