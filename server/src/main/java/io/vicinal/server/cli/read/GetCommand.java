package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vicinal.protocol.ScanOptions;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.records.GetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Shows records by their ids, or a page of those that pass a filter. */
@Command(
    name = "get",
    description = "Shows records by their ids, or a page of the records that match a filter.",
    footer = "  vicinal get books --filter 'year > 1900' --order-by year:desc")
public final class GetCommand extends ReadCommand {
  private static final long DEFAULT_LIMIT = 20;
  private static final String DESCENDING = ":desc";

  @Mixin private final FieldsOption fields = new FieldsOption();

  @Parameters(
      index = "1..*",
      paramLabel = "ID",
      description =
          "The ids of the records. Write a composite id as a JSON array. Without ids, the command"
              + " shows a page of records.")
  private List<String> ids = new ArrayList<>();

  @Option(names = "--filter", paramLabel = "SQL", description = FILTER_HELP)
  private @Nullable String filter;

  @Option(
      names = "--order-by",
      paramLabel = "FIELD[:desc]",
      split = ",",
      description = "The fields to sort the records by. Default: the primary key.")
  private List<String> orderBy = new ArrayList<>();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of records per page. Default: " + DEFAULT_LIMIT + ".")
  private @Nullable Long limit;

  @Option(
      names = "--cursor",
      paramLabel = "CURSOR",
      description = "The cursor of the previous page, to continue where that page ended.")
  private @Nullable String cursor;

  @Override
  public void run() {
    if (ids.isEmpty()) {
      showPage();
    } else if (filter != null || limit != null || cursor != null || !orderBy.isEmpty()) {
      throw new ParameterException(
          target.commandLine(),
          "ids beside --filter, --order-by, --limit or --cursor; expected either ids or those");
    } else {
      showRecords();
    }
  }

  private void showPage() {
    ScanOptions scan =
        new ScanOptions(
            fields.projection(),
            filter,
            Objects.requireNonNullElse(limit, DEFAULT_LIMIT),
            orderBy.stream().map(this::sortKey).toList(),
            cursor);
    JsonNode page = show("/scan", scan, this::records);
    if (page.has("next")) {
      target.warn("for the next page, add --cursor " + page.path("next").asText());
    }
  }

  private void showRecords() {
    GetRequest wanted =
        new GetRequest(ids.stream().<JsonNode>map(TextNode::valueOf).toList(), fields.projection());
    int found = show("/records/get", wanted, this::records).path("records").size();
    if (found < ids.size()) {
      target.warn("found " + found + " of " + ids.size() + " ids");
    }
  }

  private SortKey sortKey(String text) {
    String field = FieldsOption.unquote(text.replaceFirst("(?i):(asc|desc)$", ""));
    if (field.contains(":") && !schema().fieldNames().contains(field)) {
      throw new ParameterException(
          target.commandLine(),
          "--order-by is '%s'; expected FIELD, FIELD:asc or FIELD:desc, and found no field '%s'"
              .formatted(text, field));
    }
    return new SortKey(field, text.toLowerCase(Locale.ROOT).endsWith(DESCENDING), false);
  }

  private List<String> records(JsonNode answer) {
    return table(answer.path("records"), fields.projection());
  }
}
