package io.vicinal.kafka.dryrun;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.formats.MessageFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The options that are worth a try for a message. A remedy is a list of settings, each of one
 * option or a few, that exclude each other, such as the units of a timestamp. Whether any of them
 * works is for the caller to find out.
 */
final class Remedies {
  static final String FORMAT = "format";
  static final String KEY_FORMAT = "key-format";
  static final String TIME_ZONE = "time-zone";
  static final String RENAME = "rename.";
  static final String ID_FIELD = "id-field";
  static final String DELETE_FIELD = "delete-field";
  private static final String IGNORE_FIELDS = "ignore-fields";
  private static final String UNKNOWN_FIELDS = "unknown-fields";

  /** Other names of {@code avro-confluent}. */
  private static final Pattern ALIAS = Pattern.compile(".*(protobuf|json)-confluent");

  /** Two, so that the results differ if the zone matters. */
  private static final List<String> ZONES = List.of("UTC", "+01:00");

  private static final Pattern ID_NAME = Pattern.compile("(?i:(.*_)?(id|key|uuid|sku))|.*[a-z]Id");

  private final CollectionSchema schema;
  private final Map<String, String> options;
  private final Outcome outcome;
  private final Optional<Document> document;

  /** For what became of a message under some options. */
  Remedies(
      CollectionSchema schema,
      Map<String, String> options,
      Outcome outcome,
      Optional<Document> document) {
    this.schema = schema;
    this.options = options;
    this.outcome = outcome;
    this.document = document;
  }

  /** For a refusal, those that lose least first: a field is ignored only if nothing else helps. */
  List<List<Map<String, String>>> ofRefusal() {
    List<Map<String, String>> formats = formats();
    if (!formats.isEmpty()) {
      return List.of(formats);
    }
    Map<String, List<String>> advice = outcome.advice();
    List<List<Map<String, String>>> remedies = new ArrayList<>();
    if (outcome.doubt().isPresent()) {
      remedies.add(forUnknownField(advice));
      remedies.addAll(renames());
    } else if (outcome.refusal().orElseThrow().code() == ErrorCode.UNKNOWN_FIELD) {
      remedies.addAll(renames());
      remedies.add(forUnknownField(advice));
    } else {
      advice.forEach((option, values) -> remedies.add(alternatives(option, values)));
      remedies.addAll(renames());
    }
    return Collections.unmodifiableList(remedies);
  }

  /** For a message that fits: the settings under which it may fit with another meaning. */
  Stream<Map<String, String>> doubts() {
    Stream<Map<String, String>> renames =
        outcome.ignored().isEmpty() ? Stream.empty() : renames().stream().flatMap(List::stream);
    return Stream.concat(Stream.of(Map.of("byte-order", "big-endian")), renames)
        .filter(setting -> Collections.disjoint(setting.keySet(), options.keySet()));
  }

  /** An envelope that is read as a row can be made to fit, and would lose its deletes. */
  private List<Map<String, String>> formats() {
    String present = options.getOrDefault(FORMAT, "json");
    if (document.isEmpty()) {
      return outcome.message().value() == null ? List.of() : choices(FORMAT, any -> true);
    }
    boolean envelope = document.get().isDebeziumEnvelope();
    boolean flat = !document.get().fields().containsKey("op");
    return (isDebezium(present) ? flat : envelope)
        ? choices(FORMAT, format -> isDebezium(format) == envelope)
        : List.of();
  }

  private static boolean isDebezium(String format) {
    return format.startsWith("debezium");
  }

  /** All values of an option, since more than the advised one may fit. */
  private List<Map<String, String>> alternatives(String option, List<String> advised) {
    List<Map<String, String>> choices = choices(option, any -> true);
    return switch (option) {
      case TIME_ZONE -> settings(option, ZONES);
      // Any four bytes are an int32, and the refusal has looked at their form.
      case KEY_FORMAT -> settings(option, advised);
      case ID_FIELD ->
          settings(
              option,
              advised.isEmpty() ? rowNames().filter(ID_NAME.asMatchPredicate()).toList() : advised);
      default -> choices.isEmpty() ? settings(option, advised) : choices;
    };
  }

  /** The refusal offers to ignore a field by its name only if it looks like a flag of deletes. */
  private List<Map<String, String>> forUnknownField(Map<String, List<String>> advice) {
    List<Map<String, String>> settings = new ArrayList<>();
    if (advice.containsKey(IGNORE_FIELDS)) {
      Map<String, String> flag = new HashMap<>();
      for (String option : List.of(DELETE_FIELD, "delete-value")) {
        advice.getOrDefault(option, List.of()).forEach(value -> flag.put(option, value));
      }
      settings.add(flag);
      String others = options.containsKey(IGNORE_FIELDS) ? options.get(IGNORE_FIELDS) + "," : "";
      advice
          .getOrDefault(IGNORE_FIELDS, List.of())
          .forEach(field -> settings.add(Map.of(IGNORE_FIELDS, others + field)));
    } else {
      settings.add(Map.of(UNKNOWN_FIELDS, "ignore"));
      settings.addAll(settings(ID_FIELD, advice.getOrDefault(ID_FIELD, List.of())));
    }
    return settings;
  }

  /** For each column that nothing fills: values of a like name, and arrays of a vector's length. */
  private List<List<Map<String, String>>> renames() {
    Map<String, Object> sources = document.map(Document::paths).orElseGet(HashMap::new);
    List<String> columns =
        schema.fieldNames().stream().filter(name -> !name.equals(schema.idColumn())).toList();
    List<String> unfilled = columns.stream().filter(column -> !isFilled(column)).toList();
    sources.keySet().removeIf(path -> columns.stream().anyMatch(path::equalsIgnoreCase));
    sources.keySet().removeIf(path -> options.containsKey(RENAME + path));
    return unfilled.stream()
        .map(column ->
            sources.entrySet().stream()
                .filter(source -> suits(source.getKey(), source.getValue(), column))
                .map(source -> Map.of(RENAME + source.getKey(), column))
                .toList())
        .toList();
  }

  private boolean isFilled(String column) {
    return rowNames().anyMatch(column::equalsIgnoreCase)
        || options.entrySet().stream()
            .anyMatch(each -> each.getKey().startsWith(RENAME) && each.getValue().equals(column));
  }

  private boolean suits(String path, Object value, String column) {
    return letters(Document.leaf(path)).equals(letters(column))
        || schema
            .findVectorField(column)
            .filter(field -> field.dimension() == Document.dimension(value))
            .isPresent();
  }

  private static String letters(String name) {
    return name.replaceAll("[-_ ]", "").toLowerCase(Locale.ROOT);
  }

  private Stream<String> rowNames() {
    return document.stream().flatMap(each -> each.row().keySet().stream()).map(String::valueOf);
  }

  private static List<Map<String, String>> choices(String option, Predicate<String> wanted) {
    // An option may be for one field, as timestamp-unit.FIELD is.
    List<String> all = MessageFormat.choices(option.replaceFirst("\\..*", ""));
    return settings(
        option, all.stream().filter(wanted.and(ALIAS.asMatchPredicate().negate())).toList());
  }

  private static List<Map<String, String>> settings(String option, List<String> values) {
    return values.stream().map(value -> Map.of(option, value)).toList();
  }
}
