package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.FacetRequest;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.FacetCountsRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts records, in all or by the values of an attribute. */
@Command(
    name = "count",
    description = "Counts records, in total or for each value of an attribute.",
    footer = "  vicinal count books --filter 'year > 1900' --by genre")
public final class CountCommand extends ReadCommand {
  @Option(names = "--filter", paramLabel = "SQL", description = FILTER_HELP)
  private @Nullable String filter;

  @Option(
      names = "--by",
      paramLabel = "ATTRIBUTE",
      description =
          "Count the records for each value of this attribute, most frequent value first.")
  private @Nullable String by;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of values that --by shows. Default: ${DEFAULT-VALUE}.")
  private int limit = FacetRequest.DEFAULT_LIMIT;

  @Override
  public void run() {
    if (by == null) {
      show("/count", new CountRequest(filter), answer -> List.of(answer.path("count").asText()));
      return;
    }
    JsonNode facet =
        show(
                "/facets",
                new FacetCountsRequest(List.of(by), filter, limit),
                answer -> TextTable.ofFacet(answer.at("/facets/0")))
            .at("/facets/0");
    if (facet.path("distinct").asLong() > limit) {
      target.warn("there are " + facet.path("distinct") + " values; raise --limit for more");
    }
  }
}
