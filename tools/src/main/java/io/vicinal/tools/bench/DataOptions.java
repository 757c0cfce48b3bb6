package io.vicinal.tools.bench;

import io.vicinal.api.Metric;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options of every measurement: what is searched in, and for. */
final class DataOptions {
  @SuppressWarnings("NullAway.Init") // picocli refuses a command line without it
  @Option(
      names = "--base",
      required = true,
      paramLabel = "FILE",
      description = "The vectors to search in: .fvecs or .bvecs.")
  private Path base;

  @SuppressWarnings("NullAway.Init") // picocli refuses a command line without it
  @Option(
      names = "--query",
      required = true,
      paramLabel = "FILE",
      description = "The vectors to search for: .fvecs or .bvecs.")
  private Path query;

  @SuppressWarnings("NullAway.Init") // picocli refuses a command line without it
  @Option(
      names = "--metric",
      required = true,
      converter = MetricConverter.class,
      paramLabel = "NAME",
      description = "euclidean, cosine, dot or manhattan.")
  private Metric metric;

  @Option(
      names = "--k",
      defaultValue = "10",
      paramLabel = "N",
      description = "Number of neighbors to find for each query. Default: ${DEFAULT-VALUE}.")
  private int k;

  @Option(
      names = "--limit-rows",
      paramLabel = "N",
      description = "Use the first N vectors of the base only.")
  private int limitRows = Integer.MAX_VALUE;

  @SuppressWarnings("unused") // picocli acts on it
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this text.")
  private boolean help;

  /** Refuses numbers out of range. */
  void check() {
    OptionRange.requirePositive("--k", k);
    OptionRange.requirePositive("--limit-rows", limitRows);
  }

  int k() {
    return k;
  }

  /** The vectors to search in. */
  VectorSet baseSet() {
    return baseSet(limitRows);
  }

  /** The first rows of the vectors to search in. */
  VectorSet baseSet(int rows) {
    return VectorSet.open(base, metric, Math.min(limitRows, rows));
  }

  /** The queries, which fit the base. */
  VectorSet querySet(VectorSet baseSet) {
    VectorSet querySet = VectorSet.open(query, metric, Integer.MAX_VALUE);
    querySet.requireDimensionOf(baseSet);
    return querySet;
  }
}
