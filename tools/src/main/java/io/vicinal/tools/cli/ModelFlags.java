package io.vicinal.tools.cli;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.tools.load.TextOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say which texts are embedded, and with which model. */
final class ModelFlags {
  @Option(
      names = "--embed",
      paramLabel = "COLUMN=VECTOR_FIELD",
      description = "Compute a vector field from a text column; repeat it for several.")
  private List<String> embed = List.of();

  @Option(
      names = "--embed-model",
      paramLabel = "FOLDER",
      description =
          "A sentence-transformers model in ONNX, or a folder with the endpoint.json of an"
              + " OpenAI-compatible endpoint. Default: the built-in "
              + SentenceEmbedder.BUILT_IN
              + ".")
  private @Nullable String model;

  @Option(
      names = "--embed-threads",
      paramLabel = "N",
      description = "Threads that run the model. Default: one per processor.")
  private @Nullable Integer threads;

  TextOptions options() {
    Map<String, String> columns = new LinkedHashMap<>();
    for (String pair : embed) {
      int sign = pair.lastIndexOf('=');
      if (sign < 1 || sign == pair.length() - 1) {
        throw ImportFlags.invalid(
            "--embed " + pair + "; expected COLUMN=VECTOR_FIELD, as in title=embedding");
      }
      if (columns.put(pair.substring(sign + 1), pair.substring(0, sign)) != null) {
        throw ImportFlags.invalid(
            "--embed " + pair + " names the field again; expected one text for it");
      }
    }
    if (threads != null && (threads < 1 || threads > SentenceEmbedder.MAX_THREADS)) {
      throw ImportFlags.invalid(
          "--embed-threads " + threads + "; expected 1 to " + SentenceEmbedder.MAX_THREADS);
    }
    return new TextOptions(
        columns,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.ofNullable(model),
        Optional.ofNullable(threads));
  }
}
