package io.vicinal.tools.bench;

import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.HnswIndex;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code vicinal bench allocation}: bytes that a search allocates. */
@Command(
    name = "allocation",
    description = {
      "Measures how many bytes a search allocates after warm-up.",
      "Builds an index over the base vectors, and searches it with full and with quantized vectors."
          + " Prints one JSON object per line.",
      ""
    },
    footer = {
      "",
      "The keys of a line:",
      "  index          floats: full vectors; codes: quantized vectors",
      "  search         all: no filter",
      "                 half, eighth, hundredth: a filter that matches this share of the rows",
      "                 exact, exact half: the query is compared with every matching row",
      "  plan           the strategy of the last search",
      "  bytes          average bytes that a search allocates, as the median of several rounds",
      "  result_bytes   the bytes that are allocated for the result",
      "  beyond_bytes   the remaining bytes",
      "",
      "Each kind of search is warmed up for 2 seconds of processor time before it is measured.",
      "If the index is not quantized, no lines with index=codes are printed.",
      "",
      "Example:",
      "  vicinal bench allocation --base base.fvecs --query query.fvecs --metric cosine"
    })
public final class AllocationCommand implements Callable<Integer> {
  private static final Duration WARM_UP = Duration.ofSeconds(2);

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Mixin private final IndexOptions options = new IndexOptions();

  @Mixin private final EfOption efOption = new EfOption();

  /** For picocli. */
  public AllocationCommand() {}

  @Override
  public Integer call() {
    CommandLine line = spec.commandLine();
    run(line.getOut(), new Progress(line.getErr()));
    return 0;
  }

  private void run(PrintWriter output, Progress progress) {
    options.check();
    int ef = efOption.ef();
    VectorSet base = options.data().baseSet();
    List<float[]> queries = options.data().querySet(base).vectors();
    int threads = Runtime.getRuntime().availableProcessors();
    VectorField field = base.field(options.parameters(), Scheme.NONE);
    HnswIndex index = AnnIndex.build(base, field, threads, progress).index();
    AllocationBenchmark benchmark =
        new AllocationBenchmark(
            index, queries, options.data().k(), ef, new AllocationMeter(queries, WARM_UP));
    progress.report("searching on vectors");
    benchmark.walks("floats").forEach(output::println);
    benchmark.scans().forEach(output::println);
    index.quantize(options.field(base), () -> {});
    if (index.isQuantized()) {
      progress.report("searching on quantized vectors");
      benchmark.walks("codes").forEach(output::println);
    } else {
      progress.report("the index is not quantized");
    }
  }
}
