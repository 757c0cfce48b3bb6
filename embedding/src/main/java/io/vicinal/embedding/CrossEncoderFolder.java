package io.vicinal.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Describes a cross-encoder that sentence-transformers or Transformers has saved.
 *
 * @param maxTokens of a query and a text together
 * @param hasSigmoid whether a score is the sigmoid of the graph's logit, or the logit itself
 */
record CrossEncoderFolder(Path tokenizer, Path graph, int maxTokens, boolean hasSigmoid) {

  /** Refuses what would change the scores of sentence-transformers and is not understood. */
  static CrossEncoderFolder read(Path folder) {
    ModelFiles files = new ModelFiles(folder);
    try {
      JsonNode config = files.json(files.required(folder.resolve("config.json")));
      JsonNode settings = files.json(folder.resolve(ModelFiles.MODEL_SETTINGS));
      requireOnlyPairs(files, settings);
      return new CrossEncoderFolder(
          files.required(folder.resolve(ModelFiles.TOKENIZER)),
          files.graph(folder),
          files.maxTokens(folder),
          hasSigmoid(files, settings, config));
    } catch (IOException e) {
      throw files.unreadable(e);
    }
  }

  private static void requireOnlyPairs(ModelFiles files, JsonNode settings) throws IOException {
    JsonNode modules = files.json(files.folder().resolve(ModelFiles.MODULES));
    if (modules.size() > 1) {
      throw files.refused(
          "%s has %s; expected a cross-encoder, which is one Transformer"
              .formatted(ModelFiles.MODULES, modules.findValuesAsText("type")));
    }
    JsonNode transformer = files.json(files.folder().resolve(ModelFiles.TRANSFORMER_SETTINGS));
    if (settings.hasNonNull("default_prompt_name")
        || transformer.path("modality_config").has("message")
        || transformer.path("do_lower_case").asBoolean()
        || !transformer.path("processing_kwargs").isEmpty()) {
      throw files.refused(
          "a default prompt, a chat template, do_lower_case and processing_kwargs are not supported"
              + " in a cross-encoder; serve this model at an endpoint");
    }
  }

  /** Releases of the library have saved the activation in three places. */
  private static boolean hasSigmoid(ModelFiles files, JsonNode settings, JsonNode config) {
    String activation =
        Stream.of(
                settings.path("activation_fn"),
                config.path("sentence_transformers").path("activation_fn"),
                config.path("sbert_ce_default_activation_function"))
            .filter(JsonNode::isTextual)
            .map(JsonNode::textValue)
            .findFirst()
            .orElse("torch.nn.Sigmoid");
    if (!activation.matches("torch\\.nn\\.(.*\\.)?(Sigmoid|Identity)")) {
      throw files.refused(
          "the activation %s is not supported; expected torch.nn.Sigmoid or torch.nn.Identity"
              .formatted(activation));
    }
    return activation.endsWith("Sigmoid");
  }
}
