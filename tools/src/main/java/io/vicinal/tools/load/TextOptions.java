package io.vicinal.tools.load;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.embedding.SentenceEmbedder;
import java.util.Map;
import java.util.Optional;

/**
 * What the user says of the texts that an import embeds.
 *
 * @param embed for each vector field, the column of the files to embed into it
 * @param chunk the column with the text of documents
 * @param chunkTokens the most tokens of a chunk of a new collection
 * @param analyzer of the text index on the chunks of a new collection
 * @param model as {@link SentenceEmbedder#open} takes it; the built-in one if empty
 * @param threads that run it; one for each processor if empty
 */
public record TextOptions(
    Map<String, String> embed,
    Optional<String> chunk,
    Optional<Integer> chunkTokens,
    Optional<TextAnalyzer> analyzer,
    Optional<String> model,
    Optional<Integer> threads) {
  /** Nothing: only the documents of a collection that chunks are embedded. */
  public static final TextOptions NONE =
      new TextOptions(
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
}
