package io.vicinal.server;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextScorer;
import io.vicinal.embedding.Reranker;
import io.vicinal.server.config.Options;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The reranking models of a node, by the names of their folders. A request only chooses among them,
 * and its name for a model is never opened as a path or an address. Thread safe.
 */
final class RerankModels implements AutoCloseable {

  private final Map<String, Reranker> loaded = new ConcurrentSkipListMap<>();
  private final ModelTurns turns;

  RerankModels(ModelTurns turns) {
    this.turns = turns;
  }

  /** Estimates the bytes of native memory that {@link #loadAll} takes, or throws as that does. */
  static long estimateMemory(Path directory) {
    try {
      long bytes = 0;
      for (Path folder : ModelFolders.in(directory, Options.RERANKING_MODELS)) {
        bytes += Reranker.estimateMemory(folder);
      }
      return bytes;
    } catch (NoClassDefFoundError e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "this node cannot rerank; add vicinal-embedding to its class path, or remove the setting "
              + Options.RERANKING_MODELS.key(),
          e);
    }
  }

  /** Loads each folder of a directory, or throws {@link ErrorCode#INVALID_CONFIGURATION}. */
  void loadAll(Path directory) {
    for (Path folder : ModelFolders.in(directory, Options.RERANKING_MODELS)) {
      loaded.put(folder.getFileName().toString(), Reranker.open(folder, 1));
    }
  }

  TextScorer find(String name) {
    Reranker model = loaded.get(name);
    if (model == null) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "this node lacks the reranking model '%s'; put its folder into the directory %s%s"
              .formatted(
                  name,
                  Options.RERANKING_MODELS.key(),
                  loaded.isEmpty() ? "" : ", or name one of " + loaded.keySet()));
    }
    // An endpoint takes no turn, so that a silent one holds up no local model.
    return model.isLocal() ? (query, texts) -> scoreInTurns(model, query, texts) : model::score;
  }

  private float[] scoreInTurns(Reranker model, String query, List<String> texts) {
    FloatBuffer scores = FloatBuffer.allocate(texts.size());
    while (scores.hasRemaining()) {
      int count = Math.min(scores.remaining(), ModelTurns.TEXTS_PER_TURN);
      List<String> some = texts.subList(scores.position(), scores.position() + count);
      scores.put(turns.ofSearch(() -> model.score(query, some)));
    }
    return scores.array();
  }

  @Override
  public void close() {
    // A method reference would load the class, which is optional.
    for (Reranker each : loaded.values()) {
      each.close();
    }
  }
}
