package io.vicinal.tools.cli;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.server.cli.collection.ColumnFlags;
import io.vicinal.tools.load.TextOptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of an import that has texts embedded, and documents chunked. */
final class EmbedFlags {
  @Mixin private final ModelFlags model = new ModelFlags();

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

  TextOptions options() {
    TextOptions unchunked = model.options();
    if (chunkTokens != null && chunk == null) {
      throw ImportFlags.invalid("--chunk-tokens has no effect; expected it with --chunk");
    }
    if (analyzer != null && chunk == null) {
      throw ImportFlags.invalid("--chunk-analyzer has no effect; expected it with --chunk");
    }
    return new TextOptions(
        unchunked.embed(),
        Optional.ofNullable(chunk),
        Optional.ofNullable(chunkTokens),
        Optional.ofNullable(analyzer)
            .map(label -> ColumnFlags.of("--chunk-analyzer", label, () -> TextAnalyzer.of(label))),
        unchunked.model(),
        unchunked.threads());
  }
}
