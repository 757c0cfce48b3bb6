package io.vicinal.server.cli.connection;

import io.vicinal.protocol.json.Json;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.List;
import picocli.CommandLine.Option;

/** Prints the answer of a node: lines for people, or its document for scripts. */
public final class AnswerFormat {
  @Option(names = "--json", description = "Print one JSON document instead of lines.")
  private boolean json;

  /** Whether the document is wanted. */
  public boolean isJson() {
    return json;
  }

  /** Prints the document or the line, whichever is wanted. */
  public void print(NodeTarget target, Object document, String line) {
    print(target, document, List.of(line));
  }

  /** Prints the document or the lines, whichever is wanted. */
  public void print(NodeTarget target, Object document, List<String> lines) {
    target.print(json ? List.of(encodable(Json.writeTree(document).toPrettyString())) : lines);
  }

  /** Escapes the characters that the locale lacks, which would be printed as question marks. */
  private static String encodable(String document) {
    CharsetEncoder locale = Charset.defaultCharset().newEncoder();
    if (locale.canEncode(document)) {
      return document;
    }
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < document.length(); i++) {
      char unit = document.charAt(i);
      escaped.append(unit < 0x80 ? String.valueOf(unit) : "\\u%04x".formatted((int) unit));
    }
    return escaped.toString();
  }
}
