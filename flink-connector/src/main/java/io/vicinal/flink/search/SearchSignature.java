package io.vicinal.flink.search;

import io.vicinal.api.VicinalException;
import io.vicinal.arrow.JsonText;
import io.vicinal.flink.columns.RowReader;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.TableColumns.Column;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.flink.connection.Target;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.ArgumentTypeStrategy;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.InputTypeStrategies;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeStrategy;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The arguments and the result of a {@link VicinalSearch}, for the planner and for each row. */
final class SearchSignature {
  private static final String URI = "uri";
  private static final String COLLECTION = "collection";
  private static final String FIELD = "field";
  private static final String COLUMNS = "columns";

  /** The keys that stand for the table and the descriptor of {@code VECTOR_SEARCH}. */
  static final List<String> KEYS = List.of(URI, COLLECTION, FIELD, COLUMNS);

  private static final int MAP = 0;
  private static final int QUERY = 1;

  /** Types whose values Flink hands over in a class that the filter language has literals of. */
  private static final Set<LogicalTypeRoot> VALUE_TYPES =
      EnumSet.of(
          LogicalTypeRoot.CHAR,
          LogicalTypeRoot.VARCHAR,
          LogicalTypeRoot.BOOLEAN,
          LogicalTypeRoot.DECIMAL,
          LogicalTypeRoot.TINYINT,
          LogicalTypeRoot.SMALLINT,
          LogicalTypeRoot.INTEGER,
          LogicalTypeRoot.BIGINT,
          LogicalTypeRoot.FLOAT,
          LogicalTypeRoot.DOUBLE,
          LogicalTypeRoot.DATE,
          LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE,
          LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE,
          LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);

  private SearchSignature() {}

  /** Of the function that is registered. */
  static TypeInference typeInference() {
    FlinkRelease.running().requireMatchingJar();
    return typeInference(SearchSignature::result);
  }

  static TypeInference typeInference(TypeStrategy result) {
    DataType text = DataTypes.STRING();
    ArgumentTypeStrategy map =
        InputTypeStrategies.or(
            InputTypeStrategies.explicit(DataTypes.MAP(text, text).bridgedTo(MapData.class)),
            InputTypeStrategies.explicit(text));
    ArgumentTypeStrategy vector =
        InputTypeStrategies.explicit(DataTypes.ARRAY(DataTypes.FLOAT()).bridgedTo(ArrayData.class));
    ArgumentTypeStrategy k =
        InputTypeStrategies.and(
            InputTypeStrategies.explicit(DataTypes.INT().notNull()), InputTypeStrategies.LITERAL);
    ArgumentTypeStrategy string = InputTypeStrategies.explicit(text);
    ArgumentTypeStrategy values = InputTypeStrategies.ANY;
    return TypeInference.newBuilder()
        .inputTypeStrategy(
            InputTypeStrategies.or(
                InputTypeStrategies.sequence(map, vector, k),
                InputTypeStrategies.varyingSequence(map, vector, k, string, values),
                InputTypeStrategies.sequence(map, string, k),
                InputTypeStrategies.varyingSequence(map, string, k, string, values),
                InputTypeStrategies.sequence(map, string, vector, k),
                InputTypeStrategies.varyingSequence(map, string, vector, k, string, values)))
        .outputTypeStrategy(result)
        .build();
  }

  /** Refuses a call that is wrong, as long as its map is still seen; see {@link SearchCallSite}. */
  private static Optional<DataType> result(CallContext call) {
    Map<String, String> map = literalMap(call);
    List<DataTypes.Field> fields =
        new ArrayList<>(
            DataType.getFields(
                call.getDataTypeFactory().createDataType("ROW<" + required(map, COLUMNS) + ">")));
    fields.add(DataTypes.FIELD("score", DataTypes.DOUBLE()));
    DataType result = DataTypes.ROW(fields).bridgedTo(RowData.class);
    checkValues(call);
    executor(map, QueryShape.of(call), rows(result), null);
    return Optional.of(result);
  }

  @SuppressWarnings("unchecked") // The strategy of the argument has made sure of its type.
  private static Map<String, String> literalMap(CallContext call) {
    if (!call.isArgumentLiteral(MAP)) {
      throw call.newValidationError(
          FlinkRelease.running().isAtLeast(2, 3)
              ? "the map of a search is computed; expected literals"
              : "this Flink shows a function no MAP when it plans; expected the map of a search as"
                  + " a JSON literal, as in '{\"collection\": \"docs\", …}'");
    }
    return call.getArgumentDataTypes().get(MAP).getLogicalType().is(LogicalTypeRoot.MAP)
        ? call.getArgumentValue(MAP, Map.class).orElse(Map.of())
        : call.getArgumentValue(MAP, String.class).map(SearchSignature::parseMap).orElse(Map.of());
  }

  private static Map<String, String> parseMap(String json) {
    Object parsed;
    try {
      parsed = new JsonText(json).parse();
    } catch (VicinalException e) {
      throw new ValidationException("in the map of a search: " + e.getMessage(), e);
    }
    if (parsed instanceof Map<?, ?> entries
        && entries.values().stream()
            .allMatch(each -> each instanceof String || each instanceof Number)) {
      Map<String, String> map = new HashMap<>();
      entries.forEach((key, value) -> map.put(key.toString(), value.toString()));
      return map;
    }
    throw new ValidationException(
        "the map of a search is " + json + "; expected a JSON object of strings and numbers");
  }

  /** What records become in a result, which has the score beside. */
  static RowReader rows(DataType result) {
    List<RowType.RowField> fields = ((RowType) result.getLogicalType()).getFields();
    List<Column> columns =
        fields.subList(0, fields.size() - 1).stream()
            .map(field -> new Column(field.getName(), field.getType()))
            .toList();
    return RowReader.of(new TableColumns(columns, List.of(), Map.of()));
  }

  /**
   * What makes the searches that a map describes.
   *
   * @throws ValidationException if it is wrong
   */
  static LookupExecutor<SearchArguments, ?> executor(
      Map<String, String> map, QueryShape shape, RowReader rows, @Nullable String apiKey) {
    SearchConfig config =
        SearchConfig.of(
            map, Stream.of(KEYS, TextKeys.ALL, RerankKeys.ALL).flatMap(List::stream).toList());
    TextSearch texts = TextKeys.read(map, shape, map.containsKey(FIELD)).orElse(null);
    String field =
        required(map, texts == null || texts.searchesVectors() ? FIELD : TextKeys.FIELD.key());
    try {
      Target target = Target.of(required(map, URI), apiKey, required(map, COLLECTION), null);
      return NeighborLookup.of(new JoinedTable(target, rows, null), field, texts, config);
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }

  /** The map among the arguments of a row, which is the same for all. */
  static Map<String, String> map(@Nullable Object[] row) {
    if (row[MAP] instanceof String json) {
      return parseMap(json);
    }
    MapData given = (MapData) Objects.requireNonNull(row[MAP]);
    Map<String, String> map = new HashMap<>();
    for (int i = 0; i < given.size(); i++) {
      map.put(given.keyArray().getString(i).toString(), given.valueArray().getString(i).toString());
    }
    return map;
  }

  /** The others. */
  static SearchArguments arguments(@Nullable Object[] row, QueryShape shape) {
    int k = (Integer) Objects.requireNonNull(row[shape.topK()]);
    int filter = shape.topK() + 1;
    if (row.length > filter && row[filter] == null) {
      // A filter that is null lets nothing pass, as in SQL: the row asks as one without a query.
      return new SearchArguments(k, null, null, List.of());
    }
    return new SearchArguments(
        k,
        shape == QueryShape.VECTOR ? null : (String) row[QUERY],
        shape == QueryShape.TEXT ? null : (ArrayData) row[shape.topK() - 1],
        row.length > filter ? (String) row[filter] : null,
        Arrays.asList(row).subList(Math.min(filter + 1, row.length), row.length));
  }

  private static void checkValues(CallContext call) {
    List<DataType> types = call.getArgumentDataTypes();
    int first = QueryShape.of(call).topK() + 2;
    for (int i = first; i < types.size(); i++) {
      if (!VALUE_TYPES.contains(types.get(i).getLogicalType().getTypeRoot())) {
        throw new ValidationException(
            "value %d of a filter is of type %s; expected one of %s"
                .formatted(i - first + 1, types.get(i), VALUE_TYPES));
      }
    }
  }

  private static String required(Map<String, String> map, String key) {
    String value = map.get(key);
    if (value == null) {
      throw new ValidationException(
          "no key '%s' in the map of a search; expected all of %s".formatted(key, KEYS));
    }
    return value;
  }
}
