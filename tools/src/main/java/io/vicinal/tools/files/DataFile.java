package io.vicinal.tools.files;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of a table.
 *
 * @param path where it is
 * @param partition the values that its directories name, as in {@code lang=en}; null for Hive's
 *     null partition
 */
record DataFile(Path path, Map<String, @Nullable String> partition) {
  private static final String NULL_PARTITION = "__HIVE_DEFAULT_PARTITION__";
  private static final Pattern ESCAPES = Pattern.compile("(%\\p{XDigit}{2})++");

  /** A file below the directory of its table. */
  static DataFile below(Path directory, Path path) {
    Map<String, @Nullable String> partition = new LinkedHashMap<>();
    Path relative = directory.relativize(path);
    for (int i = 0; i < relative.getNameCount() - 1; i++) {
      String[] parts = relative.getName(i).toString().split("=", 2);
      if (parts.length == 2 && !parts[0].isEmpty()) {
        partition.put(
            unescape(parts[0]), parts[1].equals(NULL_PARTITION) ? null : unescape(parts[1]));
      }
    }
    return new DataFile(path, partition);
  }

  /** Unlike in a URL's query, a plus is a plus. */
  private static String unescape(String text) {
    return ESCAPES
        .matcher(text)
        .replaceAll(escapes ->
            Matcher.quoteReplacement(URLDecoder.decode(escapes.group(), StandardCharsets.UTF_8)));
  }
}
