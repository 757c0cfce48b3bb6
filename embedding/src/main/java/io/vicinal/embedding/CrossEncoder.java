package io.vicinal.embedding;

import ai.onnxruntime.NodeInfo;
import io.vicinal.api.internal.model.TextScorer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Runs a cross-encoder in this process. Thread-safe, but not during or after {@link #close}. */
final class CrossEncoder implements TextScorer, AutoCloseable {

  private static final String LOGITS = "logits";

  private final String source;
  private final NativeTokenizer tokenizer;
  private final OnnxGraph graph;
  private final boolean hasSigmoid;

  private CrossEncoder(
      String source, NativeTokenizer tokenizer, OnnxGraph graph, boolean hasSigmoid) {
    this.source = source;
    this.tokenizer = tokenizer;
    this.graph = graph;
    this.hasSigmoid = hasSigmoid;
  }

  static CrossEncoder load(Path folder, int threads) {
    String source = folder.toString();
    CrossEncoderFolder parts = CrossEncoderFolder.read(folder);
    NativeTokenizer tokenizer = NativeTokenizer.open(parts.tokenizer(), parts.maxTokens());
    OnnxGraph graph = null;
    try {
      graph =
          OnnxGraph.load(
              source,
              (environment, options) ->
                  environment.createSession(parts.graph().toString(), options),
              threads,
              given -> output(given, source));
      CrossEncoder model = new CrossEncoder(source, tokenizer, graph, parts.hasSigmoid());
      // Graphs need not declare how many labels they have.
      float[] unused = model.score("query", List.of("text"));
      return model;
    } catch (RuntimeException e) {
      tokenizer.close();
      if (graph != null) {
        graph.close();
      }
      throw e;
    }
  }

  private static String output(Map<String, NodeInfo> given, String source) {
    if (!OnnxGraph.isFloats(given, LOGITS, 2)) {
      throw ModelParts.refused(
          source,
          "its graph has the outputs %s; expected a cross-encoder, with the output %s"
              .formatted(given.keySet(), LOGITS),
          null);
    }
    return LOGITS;
  }

  @Override
  public float[] score(String query, List<String> texts) {
    List<OnnxGraph.Row> pairs = texts.stream().map(text -> tokenizer.pair(query, text)).toList();
    float[] scores = new float[pairs.size()];
    for (int[] batch :
        BatchPlan.of(pairs.stream().map(OnnxGraph.Row::tokens).toArray(int[][]::new))) {
      float[] logits = graph.run(Arrays.stream(batch).mapToObj(pairs::get).toList());
      if (logits.length != batch.length) {
        throw ModelParts.refused(
            source,
            "it has %d labels; expected a model with one score for each pair of texts"
                .formatted(logits.length / batch.length),
            null);
      }
      for (int row = 0; row < batch.length; row++) {
        scores[batch[row]] = activate(logits[row]);
      }
    }
    return scores;
  }

  private float activate(float logit) {
    if (!Float.isFinite(logit)) {
      throw ModelParts.refused(
          source, "it gave the score %s; expected a finite number".formatted(logit), null);
    }
    return hasSigmoid ? (float) (1 / (1 + Math.exp(-logit))) : logit;
  }

  @Override
  public void close() {
    tokenizer.close();
    graph.close();
  }
}
