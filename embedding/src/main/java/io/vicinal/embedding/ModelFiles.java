package io.vicinal.embedding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads the files that sentence-transformers saves for embedding models and cross-encoders alike.
 */
record ModelFiles(Path folder) {

  static final String MODULES = "modules.json";
  static final String TOKENIZER = "tokenizer.json";
  static final String TRANSFORMER_SETTINGS = "sentence_bert_config.json";
  static final String MODEL_SETTINGS = "config_sentence_transformers.json";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TOKENIZER_SETTINGS = "tokenizer_config.json";
  private static final List<String> GRAPHS = List.of("onnx/model.onnx", "model.onnx");

  /** Room for the markers of any tokenizer, and some text. */
  private static final int LEAST_TOKENS = 8;

  /** A larger length is Transformers' way of saying that it knows none. */
  private static final int MOST_TOKENS = 1 << 20;

  /** Counts only what is loaded: a folder often has the weights in other formats too. */
  long loadedBytes(Path transformer) throws IOException {
    long bytes = Files.size(required(transformer.resolve(TOKENIZER)));
    Path graph = graph(transformer);
    for (Path file : weights(graph)) {
      bytes += Files.size(file);
    }
    return bytes + Files.size(graph);
  }

  /** The most tokens that the model reads, which are the first ones of a text. */
  int maxTokens(Path transformer) throws IOException {
    JsonNode settings = json(transformer.resolve(TRANSFORMER_SETTINGS));
    JsonNode tokenizer = json(transformer.resolve(TOKENIZER_SETTINGS));
    if (tokenizer.path("truncation_side").asText().equals("left")) {
      throw refused("truncation_side 'left' is not supported; expected 'right'");
    }
    double length = settings.path("max_seq_length").asDouble(0);
    if (length == 0) {
      JsonNode positions = json(transformer.resolve("config.json")).path("max_position_embeddings");
      length =
          Math.min(
              tokenizer.path("model_max_length").asDouble(Double.POSITIVE_INFINITY),
              positions.asDouble(Double.POSITIVE_INFINITY));
    }
    if (length < LEAST_TOKENS || length > MOST_TOKENS) {
      throw refused(
          "it does not say how many tokens it reads; expected a max_seq_length of %d to %d in %s"
              .formatted(LEAST_TOKENS, MOST_TOKENS, TRANSFORMER_SETTINGS));
    }
    return (int) length;
  }

  Path graph(Path transformer) {
    return GRAPHS.stream()
        .map(transformer::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(() ->
            refused(
                "it has none of %s; expected a model that was saved with backend=\"onnx\""
                    .formatted(GRAPHS)));
  }

  /** The files of a graph's external weights, such as {@code model.onnx_data}. */
  List<Path> weights(Path graph) throws IOException {
    Set<String> locations;
    try {
      locations = ExternalWeights.of(graph);
    } catch (IllegalArgumentException e) {
      throw ModelParts.refused(
          folder.toString(),
          folder.relativize(graph) + " is damaged or a Git LFS pointer; expected an ONNX graph",
          e);
    }
    Path home = graph.toAbsolutePath().normalize().getParent();
    List<Path> files = new ArrayList<>();
    for (String location : locations) {
      Path file = graph.toAbsolutePath().resolveSibling(location).normalize();
      if (!file.startsWith(home) || !Files.isRegularFile(file)) {
        throw refused(
            "%s has weights in '%s'; expected that file in the graph's folder"
                .formatted(folder.relativize(graph), location));
      }
      files.add(file);
    }
    return files;
  }

  /** Has no settings if there is no such file. */
  JsonNode json(Path file) throws IOException {
    try {
      return Files.exists(file) ? JSON.readTree(file.toFile()) : MissingNode.getInstance();
    } catch (JsonProcessingException e) {
      throw refused(folder.relativize(file) + " is no JSON: " + e.getOriginalMessage());
    }
  }

  Path required(Path file) {
    if (!Files.isRegularFile(file)) {
      throw refused(
          "it has no %s; expected a folder that sentence-transformers saved"
              .formatted(folder.relativize(file)));
    }
    return file;
  }

  VicinalException refused(String problem) {
    return ModelParts.refused(folder.toString(), problem, null);
  }

  VicinalException unreadable(IOException cause) {
    return ModelParts.refused(folder.toString(), "cannot be read: " + cause, cause);
  }
}
