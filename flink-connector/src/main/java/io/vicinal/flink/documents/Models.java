package io.vicinal.flink.documents;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.embedding.SharedEmbedder;

/** Opens the models of sinks and functions, and names the jars that a local one lacks. */
public final class Models {
  private Models() {}

  /** A subtask's share of a model, which computes on the calling thread. */
  public static SharedEmbedder open(String model) {
    try {
      return SharedEmbedder.open(model, 1);
    } catch (NoClassDefFoundError e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot load model '%s' without the class %s; expected the jar of"
                  + " io.vicinal:vicinal-embedding in the connector's version, and those of its"
                  + " dependencies, in Flink's lib/")
              .formatted(Printable.of(model), e.getMessage()),
          e);
    }
  }
}
