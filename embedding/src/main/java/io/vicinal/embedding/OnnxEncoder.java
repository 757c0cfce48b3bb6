package io.vicinal.embedding;

import ai.onnxruntime.NodeInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The neural network of a model: padded batches of tokens in, one vector a row out. {@link #embed}
 * may be called by several threads at once, but not during or after {@link #close}.
 */
final class OnnxEncoder implements AutoCloseable {
  /** The output of a graph that holds all modules of its model, not only the transformer. */
  static final String SENTENCE_OUTPUT = "sentence_embedding";

  private static final List<String> TOKEN_OUTPUTS =
      List.of("last_hidden_state", "token_embeddings");

  private final OnnxGraph graph;
  private final Optional<Pooling> pooling;

  private OnnxEncoder(OnnxGraph graph, Optional<Pooling> pooling) {
    this.graph = graph;
    this.pooling = pooling;
  }

  static OnnxEncoder load(ModelParts parts, int threads) {
    return new OnnxEncoder(
        OnnxGraph.load(parts.source(), parts.graph(), threads, given -> output(given, parts)),
        parts.pooling());
  }

  /**
   * One vector a row.
   *
   * @param rows tokens of each text, at least one row and one token
   */
  float[][] embed(List<int[]> rows) {
    int longest = rows.stream().mapToInt(row -> row.length).max().orElseThrow();
    float[] values =
        graph.run(rows.stream().map(row -> new OnnxGraph.Row(row, row.length)).toList());
    int each = values.length / rows.size();
    float[][] vectors = new float[rows.size()][];
    for (int row = 0; row < vectors.length; row++) {
      int start = row * each;
      int tokens = rows.get(row).length;
      vectors[row] =
          pooling.isPresent()
              ? pooling.get().pool(new Pooling.States(values, start, tokens, each / longest))
              : Arrays.copyOfRange(values, start, start + each);
    }
    return vectors;
  }

  @Override
  public void close() {
    graph.close();
  }

  private static String output(Map<String, NodeInfo> given, ModelParts parts) {
    if (parts.pooling().isEmpty()) {
      if (!OnnxGraph.isFloats(given, SENTENCE_OUTPUT, 2)) {
        throw parts.refused(
            ("its modules %s are not supported outside its graph, which has the outputs %s;"
                    + " expected an export of all modules, with the output %s")
                .formatted(parts.modulesInGraph(), given.keySet(), SENTENCE_OUTPUT));
      }
      return SENTENCE_OUTPUT;
    }
    // Exporters that name no output number them, and the hidden states come first.
    return Stream.concat(TOKEN_OUTPUTS.stream(), given.keySet().stream().limit(1))
        .filter(name -> !name.equals("logits") && OnnxGraph.isFloats(given, name, 3))
        .findFirst()
        .orElseThrow(() ->
            parts.refused(
                "its graph has the outputs %s; expected one of %s, with a vector for each token"
                    .formatted(given.keySet(), TOKEN_OUTPUTS)));
  }
}
