package io.vicinal.tools.bench;

import io.vicinal.api.HnswParameters;
import picocli.CommandLine.Option;

/** Declares the flag {@code --ef} for the commands that search with one ef. */
final class EfOption {
  @Option(
      names = "--ef",
      paramLabel = "N",
      description = "The ef of the search. Default: ${DEFAULT-VALUE}.")
  private int ef = HnswParameters.DEFAULT.efSearch();

  /**
   * The value of the flag.
   *
   * @throws io.vicinal.api.VicinalException if it is not positive
   */
  int ef() {
    OptionRange.requirePositive("--ef", ef);
    return ef;
  }
}
