package io.vicinal.tools.bench;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.HnswIndex;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code vicinal bench exact}: how long an exact search for many queries takes. */
@Command(
    name = "exact",
    description = {
      "Measures exact search, by repeatedly comparing all queries with all base vectors.",
      "Prints one JSON object per line to standard output.",
      ""
    },
    footer = {
      "",
      "The keys of a line:",
      "  threads   number of threads that searched",
      "  seconds   time taken by one search for all queries at once",
      "",
      "The command warms up for 3 seconds, and then measures 5 searches.",
      "",
      "Example:",
      "  vicinal bench exact --base base.fvecs --query query.fvecs --metric euclidean"
    })
public final class ExactCommand implements Callable<Integer> {
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final int MEASURED = 5;

  /** An exact search does not look at the graph. */
  private static final HnswParameters LEAST_GRAPH = HnswParameters.of(2, 2, 1);

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Mixin private final DataOptions options = new DataOptions();

  @Option(
      names = "--threads",
      defaultValue = "1",
      paramLabel = "N",
      description = "Threads that search. Default: ${DEFAULT-VALUE}.")
  private int threads;

  /** For picocli. */
  public ExactCommand() {}

  @Override
  public Integer call() {
    options.check();
    OptionRange.requireThreads("--threads", threads);
    CommandLine line = spec.commandLine();
    VectorSet base = options.baseSet();
    List<float[]> queries = options.querySet(base).vectors();
    Progress progress = new Progress(line.getErr());
    VectorField field = base.field(LEAST_GRAPH, Scheme.NONE);
    HnswIndex index = AnnIndex.build(base, field, threads, progress).index();
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      progress.report("searching");
      measure(
          () -> index.exact().nearest(queries, options.k(), null, executor, threads),
          line.getOut());
    } finally {
      executor.shutdownNow();
    }
    return 0;
  }

  private void measure(Runnable search, PrintWriter output) {
    long start = System.nanoTime();
    do {
      search.run();
    } while (System.nanoTime() - start < WARM_UP.toNanos());
    for (int i = 0; i < MEASURED; i++) {
      long before = System.nanoTime();
      search.run();
      double seconds = (System.nanoTime() - before) / 1e9;
      output.println(new ReportLine().put("threads", threads).put("seconds", seconds, 6));
    }
  }
}
