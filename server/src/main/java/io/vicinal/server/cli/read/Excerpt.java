package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.StringJoiner;

/** Shows the highlights of a text in a cell of a table, with brackets and without colors. */
final class Excerpt {
  /** The code points that are shown before the first match. */
  private static final int CONTEXT = 20;

  private Excerpt() {}

  /**
   * The text from shortly before its first match on; without the text, the offsets.
   *
   * @param ranges in code points
   */
  static String of(JsonNode value, JsonNode ranges) {
    if (!value.isTextual()) {
      StringJoiner offsets = new StringJoiner(" ");
      ranges.forEach(range -> offsets.add(range.path("start") + ".." + range.path("end")));
      return offsets.toString();
    }
    int[] text = value.textValue().codePoints().toArray();
    int shown = Math.max(0, ranges.path(0).path("start").asInt() - CONTEXT);
    StringBuilder excerpt = new StringBuilder(shown > 0 ? "..." : "");
    for (JsonNode range : ranges) {
      int start = range.path("start").asInt();
      int end = range.path("end").asInt();
      excerpt
          .append(part(text, shown, start))
          .append('[')
          .append(part(text, start, end))
          .append(']');
      shown = end;
    }
    return excerpt.append(part(text, shown, text.length)).toString();
  }

  private static String part(int[] codePoints, int from, int to) {
    return new String(codePoints, from, to - from);
  }
}
