package io.vicinal.tools.cli;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.cli.ColumnFlags;
import io.vicinal.tools.load.TextOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of an import that has texts embedded, and documents chunked. */
final class EmbedFlags {
  @Option(
      names = "--embed",
      paramLabel = "COLUMN=VECTOR_FIELD",
      description = "Compute a vector field from a text column; repeat it for several.")
  private List<String> embed = List.of();

  @Option(
      names = "--chunk",
      paramLabel = "COLUMN",
      description =
          "Treat each row as a document: split the text of this column into chunks, and embed each"
              + " chunk.")
  private @Nullable String chunk;

  @Option(
      names = "--chunk-tokens",
      paramLabel = "N",
      description = "Maximum number of tokens per chunk in a new collection. Default: 512.")
  private @Nullable Integer chunkTokens;

  @Option(
      names = "--chunk-analyzer",
      paramLabel = "ANALYZER",
      description =
          "In a new collection, index the chunks for keyword search with this analyzer, such as"
              + " english.")
  private @Nullable String analyzer;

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
    if (chunkTokens != null && chunk == null) {
      throw ImportFlags.invalid("--chunk-tokens has no effect; expected it with --chunk");
    }
    if (analyzer != null && chunk == null) {
      throw ImportFlags.invalid("--chunk-analyzer has no effect; expected it with --chunk");
    }
    if (threads != null && (threads < 1 || threads > SentenceEmbedder.MAX_THREADS)) {
      throw ImportFlags.invalid(
          "--embed-threads " + threads + "; expected 1 to " + SentenceEmbedder.MAX_THREADS);
    }
    return new TextOptions(
        columns,
        Optional.ofNullable(chunk),
        Optional.ofNullable(chunkTokens),
        Optional.ofNullable(analyzer)
            .map(label -> ColumnFlags.of("--chunk-analyzer", label, () -> TextAnalyzer.of(label))),
        Optional.ofNullable(model),
        Optional.ofNullable(threads));
  }
}
