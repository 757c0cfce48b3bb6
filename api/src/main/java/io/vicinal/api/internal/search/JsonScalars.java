package io.vicinal.api.internal.search;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the scalars at a path of a JSON document, and gives equal ones the same text. This module
 * has no JSON library.
 *
 * <p>As in filters, a number is an int64 or else the nearest float64, the last of two equal keys
 * counts, and a document that is not JSON has no values.
 */
final class JsonScalars {
  private static final int MAX_DEPTH = 1000;
  private static final Pattern WORD =
      Pattern.compile("true|false|null|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?");
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,19}");
  private static final Pattern UNICODE_ESCAPE = Pattern.compile("u\\p{XDigit}{4}");
  private static final String ESCAPES = "\"\\bfnrt/";
  private static final String ESCAPED = "\"\\\b\f\n\r\t/";

  private final String json;
  private final List<String> path;
  private int next;
  private boolean isValid = true;

  private JsonScalars(String json, List<String> path) {
    this.json = json;
    this.path = path;
  }

  /** A Boolean, Long, Double or String; the set of these in an array; otherwise null. */
  static @Nullable Object at(String json, List<String> path) {
    JsonScalars reader = new JsonScalars(json, path);
    Object found = reader.value(0, true);
    reader.skipSpace();
    return reader.isValid && reader.next == json.length() ? found : null;
  }

  /** The JSON text of a scalar. A lone surrogate, which UTF-8 cannot carry, becomes U+FFFD. */
  static String text(Object scalar) {
    if (!(scalar instanceof String string)) {
      return scalar.toString();
    }
    StringBuilder quoted = new StringBuilder("\"");
    string.codePoints().forEach(each -> appendEscaped(each, quoted));
    return quoted.append('"').toString();
  }

  private static void appendEscaped(int codePoint, StringBuilder text) {
    int escape = codePoint == '/' ? -1 : ESCAPED.indexOf(codePoint);
    if (escape >= 0) {
      text.append('\\').append(ESCAPES.charAt(escape));
    } else if (codePoint < ' ') {
      text.append("\\u").append(HexFormat.of().toHexDigits((char) codePoint));
    } else {
      text.appendCodePoint(
          Character.getType(codePoint) == Character.SURROGATE ? 0xFFFD : codePoint);
    }
  }

  /** Reads any value, and returns what the rest of the path leads to in it. */
  private @Nullable Object value(int depth, boolean isOnPath) {
    isValid &= depth <= MAX_DEPTH;
    if (accept('{')) {
      return members(depth, isOnPath && depth < path.size());
    }
    boolean isWanted = isOnPath && depth >= path.size();
    if (accept('[')) {
      return elements(depth, isWanted && depth == path.size());
    }
    if (accept('"')) {
      String string = string();
      return isWanted ? string : null;
    }
    String word = match(WORD);
    return isWanted && isValid ? scalar(word) : null;
  }

  private @Nullable Object members(int depth, boolean isOnPath) {
    Object found = null;
    for (boolean more = !accept('}'); more; more = continues('}')) {
      isValid &= accept('"');
      String key = string();
      isValid &= accept(':');
      boolean follows = isOnPath && key.equals(path.get(depth));
      Object value = value(depth + 1, follows);
      found = follows ? value : found;
    }
    return found;
  }

  private @Nullable Set<Object> elements(int depth, boolean isWanted) {
    Set<Object> scalars = new HashSet<>();
    for (boolean more = !accept(']'); more; more = continues(']')) {
      Optional.ofNullable(value(depth + 1, isWanted)).ifPresent(scalars::add);
    }
    return isWanted ? scalars : null;
  }

  private boolean continues(char closing) {
    if (accept(',')) {
      return true;
    }
    isValid &= accept(closing);
    return false;
  }

  private String string() {
    StringBuilder text = new StringBuilder();
    while (isValid && next < json.length()) {
      char c = json.charAt(next++);
      if (c == '"') {
        return text.toString();
      }
      isValid = c >= ' ';
      text.append(c == '\\' ? escaped() : c);
    }
    isValid = false;
    return "";
  }

  private char escaped() {
    int escape = next < json.length() ? ESCAPES.indexOf(json.charAt(next)) : -1;
    if (escape >= 0) {
      next++;
      return ESCAPED.charAt(escape);
    }
    String digits = match(UNICODE_ESCAPE);
    return isValid ? (char) HexFormat.fromHexDigits(digits.substring(1)) : ' ';
  }

  private static @Nullable Object scalar(String word) {
    if (Character.isLetter(word.charAt(0))) {
      return word.equals("null") ? null : word.equals("true");
    }
    if (INTEGER.matcher(word).matches() && new BigInteger(word).bitLength() < Long.SIZE) {
      return Long.parseLong(word);
    }
    double number = Double.parseDouble(word);
    if (number == Math.rint(number) && number >= -0x1p63 && number < 0x1p63) {
      return (long) number;
    }
    return Double.isFinite(number) ? number : null;
  }

  private String match(Pattern pattern) {
    Matcher matcher = pattern.matcher(json).region(next, json.length());
    isValid &= matcher.lookingAt();
    String found = isValid ? matcher.group() : "";
    next += found.length();
    return found;
  }

  /** Takes nothing once the document is invalid, which ends every loop. */
  private boolean accept(char symbol) {
    skipSpace();
    boolean found = isValid && next < json.length() && json.charAt(next) == symbol;
    next += found ? 1 : 0;
    return found;
  }

  private void skipSpace() {
    while (next < json.length() && " \t\r\n".indexOf(json.charAt(next)) >= 0) {
      next++;
    }
  }
}
