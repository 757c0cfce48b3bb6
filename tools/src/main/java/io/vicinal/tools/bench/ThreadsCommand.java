package io.vicinal.tools.bench;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code vicinal bench threads}: what more threads gain, and what inserts cost searches. */
@Command(
    name = "threads",
    description = {
      "Measures how building and searching an index scale with threads.",
      "Builds and searches an index, with one thread and with several threads. Then searches a"
          + " second index with one thread while another thread inserts into it. Prints one JSON"
          + " object per line to standard output.",
      ""
    },
    footer = {
      "",
      "The keys of every line:",
      "  round          number of the round, starting at 1",
      "  measure        build, search or insert",
      "  processor_share",
      "                 CPU time, as a share of one processor per working thread",
      "",
      "Additional keys of build and search lines:",
      "  threads        number of threads that worked",
      "  seconds        time taken to build the index",
      "  qps, p50_us, p99_us",
      "                 searches per second of all threads, and search latency in microseconds",
      "",
      "An insert line measures an index that starts with four fifths of the rows and receives the"
          + " other rows as inserts. Like a growing segment, the index is not quantized. Additional"
          + " keys:",
      "  qps_idle       searches per second of one thread, before the inserts",
      "  qps            searches per second while another thread inserts as fast as it can",
      "  searches       number of searches during the inserts",
      "  inserts_per_second",
      "                 rate of the inserting thread",
      "  recall_before, recall_during",
      "                 recall before and during the inserts, counting only the initial rows",
      "                 that are nearer than the last row found",
      "",
      "Example:",
      "  vicinal bench threads --base base.fvecs --query query.fvecs --metric euclidean"
    })
public final class ThreadsCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Mixin private final IndexOptions options = new IndexOptions();

  @Mixin private final EfOption efOption = new EfOption();

  @Option(
      names = "--threads",
      defaultValue = "2",
      paramLabel = "N",
      description =
          "Number of threads to compare with a single thread, at least 2. Default:"
              + " ${DEFAULT-VALUE}.")
  private int threads;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      paramLabel = "N",
      description = "Number of times that each measurement is made. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  /** For picocli. */
  public ThreadsCommand() {}

  @Override
  public Integer call() {
    options.check();
    int ef = efOption.ef();
    OptionRange.requireBetween("--threads", threads, 2, OptionRange.MAX_THREADS);
    OptionRange.requirePositive("--rounds", rounds);
    CommandLine line = spec.commandLine();
    PrintWriter output = line.getOut();
    new ThreadsBenchmark(options, ef, threads, new Progress(line.getErr()))
        .run(
            rounds,
            report -> {
              output.println(report);
              output.flush();
            });
    return 0;
  }
}
