package io.vicinal.tools.bench;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.VectorField;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every measurement of an index: what it holds, and how it is built. */
final class IndexOptions {
  @Mixin private final DataOptions data = new DataOptions();

  @Option(
      names = "--m",
      paramLabel = "N",
      description = "Neighbours that a new vector is linked to. Default: ${DEFAULT-VALUE}.")
  private int m = HnswParameters.DEFAULT.m();

  @Option(
      names = "--ef-construction",
      paramLabel = "N",
      description = "The ef while building. Default: ${DEFAULT-VALUE}.")
  private int efConstruction = HnswParameters.DEFAULT.efConstruction();

  @SuppressWarnings("NullAway.Init") // picocli sets the default
  @Option(
      names = "--quantization",
      converter = SchemeConverter.class,
      defaultValue = "auto",
      paramLabel = "NAME",
      description = {
        "One of none, auto, sq8, sq7, sq4, rabitq and pq. The graph search runs on quantized"
            + " vectors, and the results are rescored. If recall drops too much, a more precise"
            + " quantization is used. Default: ${DEFAULT-VALUE}."
      })
  private Scheme quantization;

  /** Refuses numbers out of range. */
  void check() {
    data.check();
    parameters();
  }

  DataOptions data() {
    return data;
  }

  HnswParameters parameters() {
    return HnswParameters.of(m, efConstruction, HnswParameters.DEFAULT.efSearch());
  }

  /** A field for the vectors of a base, with these options. */
  VectorField field(VectorSet base) {
    return base.field(parameters(), quantization);
  }
}
