package io.vicinal.tools.bench;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code vicinal bench filter}: searches under one filter after the other. */
@Command(
    name = "filter",
    description = {
      "Measures filtered search on one thread.",
      "Builds an index over the base vectors, and runs every query with each filter of a file."
          + " Prints three lines of JSON for each filter.",
      ""
    },
    footer = {
      "",
      "The keys of a line:",
      "  filter         the name of the filter",
      "  mode           own: the index chooses the plan, and the matching rows are known in"
          + " advance",
      "                 scan: the query is compared with every matching row",
      "                 evaluated: as own, but each search evaluates the filter on the columns",
      "  rows, share    number of matching rows, and their share of all rows",
      "  ef             candidates that the graph search keeps",
      "  recall         share of the true k neighbors that were found, on average;",
      "                 a row also counts as found if it is as near as the k-th true neighbor",
      "  plans          how many searches used each strategy",
      "  qps            searches a second",
      "  p50_us, p99_us median and 99th percentile of the search latency, in microseconds",
      "",
      "Each mode is warmed up. The modes then take turns until each has run five times. A run lasts"
          + " at least 0.3 seconds, in whole rounds of all queries. The run with the median speed"
          + " is printed.",
      "",
      "Example:",
      "  vicinal bench filter --base base.fvecs --query query.fvecs --metric cosine"
          + " --attributes films.parquet --filters filters.json"
    })
public final class FilterCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Mixin private final IndexOptions options = new IndexOptions();

  @SuppressWarnings("NullAway.Init") // picocli refuses a command line without it
  @Option(
      names = "--attributes",
      required = true,
      paramLabel = "FILE",
      description =
          "A Parquet file with the columns that the filters use. Row i of the file belongs to base"
              + " vector i.")
  private Path attributes;

  @SuppressWarnings("NullAway.Init") // picocli refuses a command line without it
  @Option(
      names = "--filters",
      required = true,
      paramLabel = "FILE",
      description =
          "A JSON file of named filters, as in {\"recent\": {\"sql\": \"year >= 1990\"}}. The"
              + " condition TRUE means no filter.")
  private Path filters;

  @Option(
      names = "--matches",
      paramLabel = "FILE",
      description =
          "Write the matching rows to this .bvecs file. The file has one vector for each filter,"
              + " with a 1 or a 0 for each base row.")
  private @Nullable Path matches;

  @Mixin private final EfOption efOption = new EfOption();

  @Option(
      names = "--build-threads",
      paramLabel = "N",
      description = "Threads that build the index. Default: one for each processor.")
  private int buildThreads = Runtime.getRuntime().availableProcessors();

  /** For picocli. */
  public FilterCommand() {}

  @Override
  public Integer call() {
    CommandLine line = spec.commandLine();
    run(line.getOut(), new Progress(line.getErr()));
    return 0;
  }

  private void run(PrintWriter output, Progress progress) {
    options.check();
    int ef = efOption.ef();
    OptionRange.requireThreads("--build-threads", buildThreads);
    List<NamedFilter> wanted = NamedFilter.read(filters);
    VectorSet base = options.data().baseSet();
    List<float[]> queries = options.data().querySet(base).vectors();
    AnnIndex built = AnnIndex.build(base, options.field(base), buildThreads, progress);
    try (MatchesFile file = matches == null ? null : MatchesFile.create(matches, base.rows())) {
      for (NamedFilter filter : wanted) {
        progress.report("searching where " + filter.sql());
        try (FilteredRows filtered = filteredRows(filter, base)) {
          AnnData data = new AnnData(base, queries, options.data().k(), filtered);
          new FilterBenchmark(filter.name(), data, built.index(), ef).measure(output::println);
          output.flush();
          if (file != null) {
            file.append(data::accepts);
          }
        }
      }
    }
  }

  private @Nullable FilteredRows filteredRows(NamedFilter filter, VectorSet base) {
    return filter.acceptsAll() ? null : ParquetAttributes.read(attributes, filter.sql(), base);
  }
}
