package io.vicinal.server.cli;

import io.vicinal.protocol.Json;
import java.util.List;
import picocli.CommandLine.Option;

/** Prints the answer of a node: lines for people, or its document for scripts. */
final class AnswerFormat {
  @Option(names = "--json", description = "Print one JSON document instead of lines.")
  private boolean json;

  boolean isJson() {
    return json;
  }

  /** Prints the document or the lines, whichever is wanted. */
  void print(NodeTarget target, Object document, List<String> lines) {
    target.print(json ? List.of(Json.writeTree(document).toPrettyString()) : lines);
  }
}
