package io.vicinal.spark.verify;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.verify.RepairGuard;
import io.vicinal.spark.sync.StoredModel;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Holds the options of a call of {@code verify}.
 *
 * @param report the name of a temporary view for all differences
 * @param embedded text columns by vector field
 */
record VerifyOptions(
    boolean repairs,
    Optional<String> report,
    Map<String, String> embedded,
    StoredModel model,
    RepairGuard guard) {
  private static final String REPAIR = "repair";
  private static final String REPORT = "report";
  private static final String EMBED = "embed";
  private static final String EMBED_MODEL = "embed-model";
  private static final String KEEP_VECTORS = "keep-vectors";
  private static final String MAX_DELETES = "max-deletes";
  private static final String WRITERS_STOPPED = "writers-stopped";
  private static final List<String> NAMES =
      List.of(REPAIR, REPORT, EMBED, EMBED_MODEL, KEEP_VECTORS, MAX_DELETES, WRITERS_STOPPED);

  static VerifyOptions of(Map<String, String> call) {
    CaseInsensitiveStringMap given = new CaseInsensitiveStringMap(call);
    for (String name : given.keySet()) {
      if (!NAMES.contains(name)) {
        throw invalid(name, "unknown", "one of " + NAMES);
      }
    }
    Map<String, String> embedded = new HashMap<>();
    for (String pair : list(given, EMBED)) {
      String[] names = pair.split("=", -1);
      if (names.length != 2 || embedded.put(names[1].strip(), names[0].strip()) != null) {
        throw invalid(
            EMBED, "'" + given.get(EMBED) + "'", "COLUMN=VECTOR_FIELD, once for each field");
      }
    }
    OptionalLong maxDeletes =
        find(given, MAX_DELETES, "\\d{1,18}", "a number of records").stream()
            .mapToLong(Long::parseLong)
            .findAny();
    return new VerifyOptions(
        flag(given, REPAIR),
        find(given, REPORT, "[A-Za-z_]\\w*", "the name of a temporary view, such as drift"),
        embedded,
        new StoredModel(given.get(EMBED_MODEL)),
        new RepairGuard(list(given, KEEP_VECTORS), maxDeletes, flag(given, WRITERS_STOPPED)));
  }

  private static boolean flag(Map<String, String> given, String name) {
    return find(given, name, "(?i)true|false", "'true' or 'false'")
        .map(Boolean::valueOf)
        .orElse(false);
  }

  private static Optional<String> find(
      Map<String, String> given, String name, String pattern, String expected) {
    String value = given.get(name);
    if (value != null && !value.matches(pattern)) {
      throw invalid(name, "'" + value + "'", expected);
    }
    return Optional.ofNullable(value);
  }

  private static List<String> list(Map<String, String> given, String name) {
    String value = given.get(name);
    return value == null
        ? List.of()
        : Arrays.stream(value.split(",", -1)).map(String::strip).toList();
  }

  private static VicinalException invalid(String name, String found, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "option '%s' of verify is %s; expected %s"
            .formatted(Printable.of(name), Printable.of(found), expected));
  }
}
