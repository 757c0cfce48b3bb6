package io.vicinal.server.cli.read;

import io.vicinal.api.Projection;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Which fields of records a command shows. */
final class FieldsOption {
  @Option(
      names = "--fields",
      paramLabel = "NAME",
      split = ",",
      description = "The fields to show, or 'all' for every field. Default: the attributes.")
  private List<String> names = new ArrayList<>();

  Projection projection() {
    return switch (String.join(",", names)) {
      case "", "attributes" -> Projection.ATTRIBUTES;
      case "all" -> Projection.ALL;
      default ->
          new Projection(Projection.Kind.NAMED, names.stream().map(FieldsOption::unquote).toList());
    };
  }

  /** A name in a list may be in double quotes, as in SQL, to keep its commas. */
  static String unquote(String name) {
    return name.length() > 1 && name.startsWith("\"") && name.endsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }
}
