package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Rerank;
import io.vicinal.api.VicinalException;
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
    footer = "  vicinal search books --text 'a desert planet' -k 5")
public final class SearchCommand extends ReadCommand {
  @Mixin private final FieldsOption fields = new FieldsOption();

  @ArgGroup(multiplicity = "1")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private Query query;

  @Option(names = "--filter", paramLabel = "SQL", description = FILTER_HELP)
  private @Nullable String filter;

  @Option(
      names = {"-k", "--k"},
      paramLabel = "N",
      description = "Number of neighbors to return. Default: ${DEFAULT-VALUE}.")
  private int neighbors = 10;

  @Option(
      names = "--field",
      paramLabel = "NAME",
      description =
          "The field to search. With --hybrid, this is the vector field. Required only if there are"
              + " several such fields.")
  private @Nullable String field;

  @Option(
      names = "--text-field",
      paramLabel = "NAME",
      description =
          "The text field that --hybrid searches. Required only if there are several such fields.")
  private @Nullable String textField;

  @Option(
      names = "--ef",
      paramLabel = "N",
      description = "The search effort (ef). Default: the setting of the vector field.")
  private @Nullable Integer ef;

  @Option(
      names = "--exact",
      description = "Run an exact search, which compares the query with every record.")
  private boolean exact;

  @Option(
      names = "--operator",
      paramLabel = "NAME",
      description = "How --match or --hybrid combines the words: any, all or phrase. Default: any.")
  private @Nullable String operator;

  @Option(
      names = "--prefix",
      description =
          "Let the last word of --match or --hybrid also match the words that begin with it.")
  private boolean prefix;

  @Option(
      names = "--fuzzy",
      description =
          "Let the words of --match or --hybrid also match with one or two typing errors.")
  private boolean fuzzy;

  @Option(
      names = "--highlight",
      description =
          "Highlight the words that --match or --hybrid matched. With --json, the matches are given"
              + " as offsets in code points.")
  private boolean highlight;

  @ArgGroup(exclusive = false)
  private @Nullable RerankOptions rerank;

  /** The model and its field are given together. */
  static final class RerankOptions {
    @Option(
        names = "--rerank",
        required = true,
        paramLabel = "MODEL",
        description = "Rerank the best 50 hits, or k if that is more, with a model of the node.")
    private @Nullable String model;

    @Option(
        names = "--rerank-field",
        required = true,
        paramLabel = "NAME",
        description = "The string column that the model of --rerank reads.")
    private @Nullable String field;
  }

  /** Exactly one of these is given. */
  static final class Query {
    @Option(
        names = "--text",
        paramLabel = "TEXT",
        description = "Search by a text, which the model of the vector field embeds.")
    private @Nullable String text;

    @Option(
        names = "--match",
        paramLabel = "TEXT",
        description = "Search for keywords in a text index.")
    private @Nullable String match;

    @Option(
        names = "--hybrid",
        paramLabel = "TEXT",
        description =
            "Run a hybrid search, which uses the text for both keyword and vector search.")
    private @Nullable String hybrid;

    @Option(
        names = "--vector",
        paramLabel = "NUMBERS",
        description = "Search by a vector, as in 1,0,0.5 or [1,0,0.5].")
    private @Nullable String vector;

    @Option(
        names = "--like",
        paramLabel = "ID",
        description =
            "Search for the neighbors of the record with this id. The record itself is left out of"
                + " the result.")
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
        json.put("text", hybrid == null ? text : hybrid);
      }
      return json;
    }
  }

  @Override
  public void run() {
    ObjectNode search =
        target
            .usage(this::queryKeys)
            .put("k", neighbors)
            .put("filter", filter)
            .put("mode", exact ? "exact" : "approximate")
            .putPOJO("fields", fields.projection());
    if (operator != null) {
      search.put("operator", operator);
    }
    if (prefix) {
      search.put("prefix", true);
    }
    if (fuzzy) {
      search.put("fuzzy", true);
    }
    if (highlight) {
      search.putPOJO("highlight", OffsetUnit.CODE_POINTS);
    }
    if (rerank != null) {
      require(query.vector == null && query.like == null, "--rerank without a text to search for");
      search
          .putObject("rerank")
          .put("model", rerank.model)
          .put("field", rerank.field)
          .put("candidates", Math.max(neighbors, Rerank.DEFAULT_CANDIDATES));
    }
    boolean isHybrid = query.hybrid != null;
    show(
        isHybrid ? "/search/fused" : "/search",
        search,
        answer ->
            table(
                answer.at(isHybrid ? "/neighbors" : "/results/0/neighbors"), fields.projection()));
  }

  private ObjectNode queryKeys() {
    if (query.hybrid != null) {
      require(ef == null, "--ef with --hybrid; leave it out, or pass --exact");
      return query.toJson().put("vectorField", field).put("textField", textField);
    }
    require(textField == null, "--text-field without --hybrid; name the field with --field");
    require(!highlight || query.match != null, "--highlight without --match or --hybrid");
    return query.toJson().put("field", field).put("ef", ef);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new VicinalException(ErrorCode.INVALID_ARGUMENT, otherwise);
    }
  }
}
