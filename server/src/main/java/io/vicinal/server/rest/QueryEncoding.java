package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes percent-encoded UTF-8, and refuses what is none. */
final class QueryEncoding {
  private static final Pattern ESCAPES = Pattern.compile("(?:%[0-9A-Fa-f]{2})++");

  private QueryEncoding() {}

  /**
   * The values of each parameter of a query string; one without a value has the empty string.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, with the parameter as it came
   */
  static Map<String, List<String>> parameters(@Nullable String query) {
    if (query == null) {
      return Map.of();
    }
    Map<String, List<String>> parameters = new LinkedHashMap<>();
    for (String parameter : query.split("&", -1)) {
      requireDecodable(parameter, "query parameter");
      String[] sides = parameter.split("=", 2);
      if (!parameter.isEmpty()) {
        parameters
            .computeIfAbsent(decode(sides[0]), name -> new ArrayList<>())
            .add(sides.length == 1 ? "" : decode(sides[1]));
      }
    }
    return Collections.unmodifiableMap(parameters);
  }

  /** Decodes a segment of a path, where a plus sign is not a space. */
  static String pathSegment(String segment) {
    if (segment.indexOf('%') < 0) {
      return segment;
    }
    requireDecodable(segment, "path segment");
    return decode(segment.replace("+", "%2B"));
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  private static void requireDecodable(String text, String what) {
    if (!isDecodable(text)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "malformed "
              + what
              + " '"
              + text
              + "'; expected UTF-8, with '%' and two hexadecimal digits for each byte, as in"
              + " caf%C3%A9 or 100%25");
    }
  }

  static boolean isDecodable(String text) {
    return ESCAPES.matcher(text).replaceAll("").indexOf('%') < 0
        && ESCAPES.matcher(text).results().map(MatchResult::group).allMatch(QueryEncoding::isUtf8);
  }

  private static boolean isUtf8(String escapes) {
    byte[] bytes = HexFormat.of().parseHex(escapes.replace("%", ""));
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }
}
