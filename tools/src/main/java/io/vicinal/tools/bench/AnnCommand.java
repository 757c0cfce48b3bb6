package io.vicinal.tools.bench;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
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

/** {@code vicinal bench ann}: recall and speed of the index on vectors in files. */
@Command(
    name = "ann",
    description = {
      "Builds an index over the base vectors and searches it for every query at each ef.",
      "Prints one line of JSON for each ef to standard output, and progress to standard error.",
      "",
      "What is measured is the index as the engine uses it inside one segment, with the same graph,"
          + " kernels and choice of plan. With --filter, the filter is evaluated on columns once"
          + " per query, as in the engine. The server, the network, searching several segments and"
          + " reading records are not measured.",
      ""
    },
    footer = {
      "",
      "The keys of a line:",
      "  recall_target  the recall that was asked for, if one was",
      "  ef             candidates that the graph search keeps",
      "  recall         share of the true k neighbors that were found, on average;",
      "                 a row also counts as found if it is as near as the k-th true neighbor",
      "  qps            searches per second, in total for all threads",
      "  p50_us, p99_us median and 99th percentile of the search latency, in microseconds",
      "  build_seconds  time taken to build the index",
      "  index_bytes    memory of the index, which is the sum of these three keys:",
      "  vector_bytes, code_bytes, graph_bytes",
      "  distance_computations",
      "                 distances computed for a search, on average",
      "",
      "Each ef is warmed up, and then measured for at least a second, in whole rounds of all"
          + " queries.",
      "",
      "Example:",
      "  vicinal bench ann --base base.fvecs --query query.fvecs --metric euclidean --ef 32,64"
    })
public final class AnnCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Mixin private final IndexOptions options = new IndexOptions();

  @Option(
      names = "--truth",
      paramLabel = "FILE",
      description =
          "An .ivecs file with the row numbers of each query's true neighbors, nearest first."
              + " Without this file, the true neighbors are computed by comparing every query with"
              + " every vector.")
  private @Nullable Path truth;

  @SuppressWarnings("NullAway.Init") // picocli sets the default
  @Option(
      names = "--ef",
      split = ",",
      defaultValue = "16,32,64,128,256",
      paramLabel = "N",
      description = "Values of ef. Default: ${DEFAULT-VALUE}.")
  private List<Integer> ef;

  @Option(
      names = "--recall-target",
      split = ",",
      paramLabel = "R",
      description =
          "Instead of --ef, use the ef that reaches this recall, "
              + RecallTarget.LEAST
              + ".."
              + RecallTarget.MOST
              + ". The ef is found by recall calibration on held-out rows.")
  private List<Double> recallTargets = List.of();

  @Option(
      names = "--threads",
      defaultValue = "1",
      paramLabel = "N",
      description = "Threads that search. Default: ${DEFAULT-VALUE}.")
  private int threads;

  @Option(
      names = "--build-threads",
      paramLabel = "N",
      description = "Threads that build the index. Default: one for each processor.")
  private int buildThreads = Runtime.getRuntime().availableProcessors();

  @SuppressWarnings("NullAway.Init") // picocli sets the default
  @Option(
      names = "--storage",
      converter = StorageConverter.class,
      defaultValue = "memory",
      paramLabel = "NAME",
      description = {
        "With memory, the vectors are on the heap. With mapped, only the quantized vectors and the"
            + " graph are on the heap, and rescoring reads a memory-mapped file. Default:"
            + " ${DEFAULT-VALUE}."
      })
  private Storage storage;

  @Option(
      names = "--filter",
      paramLabel = "SQL",
      description = "Search only the rows that match this condition, as in \"year >= 1990\".")
  private @Nullable String filter;

  @Option(
      names = "--attributes",
      paramLabel = "FILE",
      description =
          "A Parquet file with the columns that --filter uses. Row i of the file belongs to base"
              + " vector i.")
  private @Nullable Path attributes;

  /** For picocli. */
  public AnnCommand() {}

  @Override
  public Integer call() {
    CommandLine line = spec.commandLine();
    run(line.getOut(), new Progress(line.getErr()));
    return 0;
  }

  private void run(PrintWriter output, Progress progress) {
    options.check();
    OptionRange.requireThreads("--threads", threads);
    OptionRange.requireThreads("--build-threads", buildThreads);
    ef.forEach(width -> OptionRange.requirePositive("--ef", width));
    List<SearchEffort> efforts = efforts();
    VectorSet baseSet = options.data().baseSet();
    VectorSet querySet = options.data().querySet(baseSet);
    try (FilteredRows filtered = filteredRows(baseSet)) {
      int k = options.data().k();
      AnnData data = new AnnData(baseSet, querySet.vectors(), k, filtered);
      Truth listed = truth == null ? null : Truth.read(truth, data);
      AnnIndex.warmUp(options, buildThreads, progress);
      VectorField field = options.field(baseSet).with(storage);
      AnnIndex inMemory = AnnIndex.build(baseSet, field, buildThreads, progress);
      AnnIndex built =
          switch (storage) {
            case MEMORY, AUTO -> inMemory.trimmed();
            case MAPPED -> inMemory.mapped(baseSet, progress);
          };
      if (!recallTargets.isEmpty()) {
        progress.report("trying searches");
        built.index().calibrate(baseSet.rows(), () -> {});
      }
      AnnSearch search = new AnnSearch(built.index(), k, filtered);
      AnnBenchmark benchmark =
          new AnnBenchmark(
              data, built, search, listed == null ? computed(search, data, progress) : listed);
      try (SearchLoad load = new SearchLoad(data.queries(), threads)) {
        for (SearchEffort effort : efforts) {
          progress.report("searching at ef = " + search.width(effort));
          output.println(benchmark.measure(effort, load).toJson());
          output.flush();
        }
      }
    }
  }

  private List<SearchEffort> efforts() {
    if (recallTargets.isEmpty()) {
      return ef.stream().<SearchEffort>map(SearchEffort.Width::new).toList();
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--ef")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "--ef and --recall-target; expected one of the two");
    }
    return recallTargets.stream().<SearchEffort>map(RecallTarget::new).toList();
  }

  private static Truth computed(AnnSearch search, AnnData data, Progress progress) {
    progress.report("computing the true neighbours of " + data.queries().size() + " queries");
    return Truth.compute(search, data);
  }

  private @Nullable FilteredRows filteredRows(VectorSet baseSet) {
    if (filter == null && attributes == null) {
      return null;
    }
    if (filter == null || attributes == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "--filter and --attributes go together; expected both or neither");
    }
    return ParquetAttributes.read(attributes, filter, baseSet);
  }
}
