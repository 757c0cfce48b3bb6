package io.vicinal.formats.registry;

import com.google.protobuf.TextFormat;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.Refusal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a {@code .proto} file into tokens, and skips its comments. */
final class ProtoTokens {
  private static final Pattern BLANK =
      Pattern.compile("\\s+|//[^\\n]*|/\\*.*?\\*/", Pattern.DOTALL);
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'"
              + "|[-+]?[\\w.]+(?:(?<=[eE])[-+]\\d+)?|.",
          Pattern.DOTALL);

  private final String text;
  private int start;
  private String token = "";

  ProtoTokens(String text) {
    this.text = text;
    advance();
  }

  boolean atEnd() {
    return token.isEmpty();
  }

  boolean atString() {
    return token.length() > 1 && (token.startsWith("\"") || token.startsWith("'"));
  }

  String next() {
    if (atEnd()) {
      throw unexpected("more");
    }
    String taken = token;
    advance();
    return taken;
  }

  /** Takes the next token if it is this one. */
  boolean take(String wanted) {
    boolean found = token.equals(wanted);
    if (found) {
      advance();
    }
    return found;
  }

  void expect(String wanted) {
    if (!take(wanted)) {
      throw unexpected("'" + wanted + "'");
    }
  }

  /** Decimal, octal or hexadecimal. */
  int integer() {
    try {
      int number = Integer.decode(token);
      advance();
      return number;
    } catch (NumberFormatException e) {
      throw unexpected("a number");
    }
  }

  /** Adjacent strings as one, with their escapes. */
  String escapedString() {
    if (!atString()) {
      throw unexpected("a string");
    }
    StringBuilder joined = new StringBuilder();
    while (atString()) {
      joined.append(token, 1, token.length() - 1);
      advance();
    }
    return joined.toString();
  }

  String string() {
    try {
      return TextFormat.unescapeBytes(escapedString()).toStringUtf8();
    } catch (TextFormat.InvalidEscapeSequenceException e) {
      throw unexpected("a string with valid escapes before it");
    }
  }

  /** Passes over the rest of a statement: to its semicolon, or to the end of its block. */
  void skipStatement() {
    int depth = 0;
    String last;
    do {
      last = next();
      depth += last.equals("{") ? 1 : last.equals("}") ? -1 : 0;
    } while (depth > 0 || !(last.equals(";") || last.equals("}")));
  }

  VicinalException unexpected(String expected) {
    long line = 1 + text.substring(0, start).chars().filter(each -> each == '\n').count();
    return Refusal.of(
        "no Protobuf schema: %s in line %s; expected %s"
            .formatted(atEnd() ? "the end" : Refusal.show(token), line, expected));
  }

  private void advance() {
    start += token.length();
    Matcher blank = BLANK.matcher(text);
    while (blank.region(start, text.length()).lookingAt()) {
      start = blank.end();
    }
    Matcher word = TOKEN.matcher(text).region(start, text.length());
    token = word.lookingAt() ? word.group() : "";
  }
}
