package io.vicinal.kafka.dryrun;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Decimal;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.protocol.json.Json;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The schema of a collection that does not exist yet, from the values of a sample. */
final class InferredSchema {
  /** For a decoder that only parses. With ids that are numbers, it takes no key for text. */
  private static final CollectionSchema NO_COLUMNS =
      new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());

  private static final Set<AttributeType> KEY_TYPES = Set.of(ScalarType.STRING, ScalarType.INT64);

  private static final Pattern OF_PARSING = Pattern.compile("(key-)?format|(avro|registry)-.*");

  private final Map<String, String> options;
  private final MessageDecoder parser;

  /** The values of each field and path, in the order in which they came. */
  private final Map<String, List<Object>> values = new LinkedHashMap<>();

  private final Set<String> topLevel = new HashSet<>();

  /** The keys that are structures. */
  private final List<Map<?, ?>> keys = new ArrayList<>();

  private InferredSchema(Map<String, String> options, MessageDecoder parser) {
    this.parser = parser;
    this.options = options;
  }

  /**
   * Empty if no message is readable, or if there is no vector, without which there is no
   * collection.
   */
  static Optional<CollectionSchema> of(
      List<Message> sample, Map<String, String> options, List<VectorField> computed) {
    Map<String, String> parsing = new HashMap<>(options);
    parsing.keySet().removeIf(OF_PARSING.asMatchPredicate().negate());
    MessageDecoder parser = MessageFormat.of(parsing).decoder(NO_COLUMNS);
    InferredSchema inferred = new InferredSchema(options, parser);
    for (Message message : sample) {
      DryRunDecoder.document(parser, message).ifPresent(inferred::add);
      DryRunDecoder.ifReadable(() -> parser.keyFields(message)).ifPresent(inferred.keys::add);
    }
    return inferred.schema(computed);
  }

  /** The request that creates a collection of an inferred schema, with every default left out. */
  static String request(String name, CollectionSchema schema) {
    Map<String, Object> vectors = new LinkedHashMap<>();
    for (VectorField field : schema.vectorFields()) {
      vectors.put(
          field.name(), new TreeMap<>(Map.of("dimension", field.dimension(), "metric", "cosine")));
    }
    Map<String, String> attributes = new LinkedHashMap<>();
    schema.attributes().forEach(each -> attributes.put(each.name(), TypeText.format(each.type())));
    Map<String, Object> request = new LinkedHashMap<>();
    request.put("name", name);
    if (schema.key().isDerived()) {
      request.put("primaryKey", schema.key().names());
    } else {
      request.put("id", "string");
    }
    request.put("vectors", vectors);
    request.put("attributes", attributes);
    return Json.writeString(request);
  }

  private void add(Document document) {
    document.row().keySet().forEach(name -> topLevel.add(String.valueOf(name)));
    document
        .paths()
        .forEach(
            (path, value) -> values.computeIfAbsent(path, none -> new ArrayList<>()).add(value));
  }

  /** Asks the API, whose rules these are. */
  private static boolean isLegal(String column) {
    try {
      Attribute unused = new Attribute(column, ScalarType.JSON);
      return true;
    } catch (VicinalException illegal) {
      return false;
    }
  }

  private Optional<CollectionSchema> schema(List<VectorField> computed) {
    values.keySet().removeIf(path -> !isLegal(column(path)));
    List<String> vectorPaths = vectorPaths();
    Set<String> taken = new HashSet<>(Set.of(CollectionSchema.ID, "__deleted", "__op"));
    List<Attribute> key = compositeKey();
    key.forEach(column -> taken.add(column.name().toLowerCase(Locale.ROOT)));
    List<VectorField> vectors = new ArrayList<>(computed);
    computed.forEach(field -> taken.add(field.name().toLowerCase(Locale.ROOT)));
    List<Attribute> attributes = new ArrayList<>();
    for (String path : vectorPaths) {
      if (taken.add(column(path).toLowerCase(Locale.ROOT))) {
        vectors.add(VectorField.of(column(path), dimension(path), Metric.COSINE));
      }
    }
    for (String path : values.keySet()) {
      if (isAttribute(path, vectorPaths) && taken.add(column(path).toLowerCase(Locale.ROOT))) {
        attributes.add(new Attribute(column(path), type(valuesOf(path))));
      }
    }
    if (values.isEmpty() || vectors.isEmpty()) {
      return Optional.empty();
    }
    if (key.isEmpty()) {
      return Optional.of(new CollectionSchema(IdType.STRING, vectors, attributes));
    }
    List<TableColumn> columns = new ArrayList<>(key);
    columns.addAll(vectors);
    columns.addAll(attributes);
    return Optional.of(
        CollectionSchema.ofTable(columns, key.stream().map(Attribute::name).toList()));
  }

  /** A column for each field of the keys, if they have several and no option names the id. */
  private List<Attribute> compositeKey() {
    if (keys.isEmpty() || keys.get(0).size() < 2 || options.containsKey(Remedies.ID_FIELD)) {
      return List.of();
    }
    List<Attribute> columns = new ArrayList<>();
    for (Object field : keys.get(0).keySet()) {
      String name = options.getOrDefault(Remedies.RENAME + field, String.valueOf(field));
      AttributeType type =
          type(keys.stream().<Object>flatMap(key -> Stream.ofNullable(key.get(field))).toList());
      if (!isLegal(name) || !KEY_TYPES.contains(type)) {
        return List.of();
      }
      columns.add(new Attribute(name, type));
    }
    return Collections.unmodifiableList(columns);
  }

  /** Arrays of numbers of one length; of whole numbers only if there are no others. */
  private List<String> vectorPaths() {
    List<String> arrays = values.keySet().stream().filter(path -> dimension(path) > 0).toList();
    List<String> fractional = arrays.stream().filter(this::hasFractions).toList();
    return fractional.isEmpty() ? arrays : fractional;
  }

  /** The length of at least half of a path's values, or 0: a sample may have bad messages. */
  private int dimension(String path) {
    List<Object> all = valuesOf(path);
    return all.stream()
        .collect(Collectors.groupingBy(Document::dimension, Collectors.counting()))
        .entrySet()
        .stream()
        .filter(each -> 2 * each.getValue() >= all.size())
        .mapToInt(Map.Entry::getKey)
        .filter(length -> length > 1 && length <= VectorField.MAX_DIMENSION)
        .max()
        .orElse(0);
  }

  private boolean hasFractions(String path) {
    return valuesOf(path).stream()
        .filter(value -> Document.dimension(value) > 0)
        .flatMap(array -> ((List<?>) array).stream())
        .anyMatch(component -> type(component) == ScalarType.FLOAT64);
  }

  /** Not what holds a vector or may mark deletes, and not what an option gives another use. */
  private boolean isAttribute(String path, List<String> vectorPaths) {
    return (topLevel.contains(path) || options.containsKey(Remedies.RENAME + path))
        && !path.equals(options.get(Remedies.ID_FIELD))
        && !path.equals(options.get(Remedies.DELETE_FIELD))
        && valuesOf(path).stream().noneMatch(value -> parser.mayMarkDeletes(path, value))
        && vectorPaths.stream()
            .noneMatch(vector -> vector.startsWith(path + ".") || vector.startsWith(path + "["));
  }

  private String column(String path) {
    String own = topLevel.contains(path) ? path : Document.leaf(path);
    return options.getOrDefault(Remedies.RENAME + path, own.replaceAll("[^\\p{L}\\p{N}_]", "_"));
  }

  private List<Object> valuesOf(String path) {
    return values.getOrDefault(path, List.of());
  }

  private static AttributeType type(List<Object> values) {
    if (values.stream().allMatch(BigDecimal.class::isInstance)) {
      int scale = values.stream().mapToInt(each -> ((BigDecimal) each).scale()).max().orElse(-1);
      if (scale >= 0 && scale <= Decimal.MAX_PRECISION) {
        return new Decimal(Decimal.MAX_PRECISION, scale);
      }
    }
    Set<ScalarType> types = values.stream().map(InferredSchema::type).collect(Collectors.toSet());
    if (types.equals(Set.of(ScalarType.INT64, ScalarType.FLOAT64))) {
      return ScalarType.FLOAT64;
    }
    return types.size() == 1 ? types.iterator().next() : ScalarType.JSON;
  }

  private static ScalarType type(Object value) {
    if (value instanceof Number) {
      boolean whole = value instanceof Long || value instanceof Integer;
      return whole ? ScalarType.INT64 : ScalarType.FLOAT64;
    }
    if (value instanceof Boolean) {
      return ScalarType.BOOLEAN;
    }
    if (value instanceof Instant || value instanceof LocalDate) {
      return value instanceof Instant ? ScalarType.TIMESTAMP : ScalarType.DATE;
    }
    if (value instanceof ByteBuffer || value instanceof byte[]) {
      return ScalarType.BINARY;
    }
    return value instanceof Map || value instanceof List ? ScalarType.JSON : ScalarType.STRING;
  }
}
