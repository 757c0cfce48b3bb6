package io.vicinal.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.protocol.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Finds the records nearest to a text, a vector or a record. */
@Command(
    name = "search",
    description = "Finds the records nearest to a text, a vector or a record.",
    mixinStandardHelpOptions = true,
    versionProvider = Vicinal.Version.class,
    footerHeading = "%nExample:%n",
    footer = "  vicinal search books --text 'a desert planet' -k 5")
final class SearchCommand extends ReadCommand {
  @Mixin private final FieldsOption fields = new FieldsOption();

  @ArgGroup(multiplicity = "1")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private Query query;

  @Option(names = "--filter", paramLabel = "SQL", description = FILTER_HELP)
  private @Nullable String filter;

  @Option(
      names = {"-k", "--k"},
      paramLabel = "N",
      description = "How many neighbors. Default: ${DEFAULT-VALUE}.")
  private int neighbors = 10;

  @Option(
      names = "--field",
      paramLabel = "NAME",
      description = "The vector or text field. Default: the only one.")
  private @Nullable String field;

  @Option(
      names = "--ef",
      paramLabel = "N",
      description = "The search effort. Default: the field's.")
  private @Nullable Integer ef;

  @Option(names = "--exact", description = "Compare with every record.")
  private boolean exact;

  @Option(
      names = "--operator",
      paramLabel = "NAME",
      description = "Of --match: any, all or phrase. Default: any.")
  private @Nullable String operator;

  /** Exactly one of these is given. */
  static final class Query {
    @Option(
        names = "--text",
        paramLabel = "TEXT",
        description = "A text for the field's model to embed.")
    private @Nullable String text;

    @Option(names = "--match", paramLabel = "TEXT", description = "Words to find by a text index.")
    private @Nullable String match;

    @Option(
        names = "--vector",
        paramLabel = "NUMBERS",
        description = "A vector, as in 1,0,0.5 or [1,0,0.5].")
    private @Nullable String vector;

    @Option(
        names = "--like",
        paramLabel = "ID",
        description = "A record, which is left out of the result.")
    private @Nullable String like;

    ObjectNode toJson() {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      if (vector != null) {
        json.set(
            "vector",
            Json.read(
                vector.strip().startsWith("[") ? vector : "[" + vector + "]",
                JsonNode.class,
                "--vector"));
      } else if (like != null) {
        json.putObject("recommend").putArray("positive").add(like);
      } else if (match != null) {
        json.put("match", match);
      } else {
        json.put("text", text);
      }
      return json;
    }
  }

  @Override
  public void run() {
    ObjectNode search =
        target()
            .usage(query::toJson)
            .put("k", neighbors)
            .put("field", field)
            .put("filter", filter)
            .put("ef", ef)
            .put("mode", exact ? "exact" : "approximate")
            .putPOJO("fields", fields.projection());
    if (operator != null) {
      search.put("operator", operator);
    }
    show(
        "/search", search, answer -> table(answer.at("/results/0/neighbors"), fields.projection()));
  }
}
