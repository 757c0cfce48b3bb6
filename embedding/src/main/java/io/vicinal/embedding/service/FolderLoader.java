package io.vicinal.embedding.service;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.internal.ModelLoader;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextScorer;
import io.vicinal.embedding.Reranker;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.embedding.endpoint.Endpoint;
import io.vicinal.embedding.endpoint.EndpointFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Offers {@link SentenceEmbedder} as a service. It computes on the threads that call it. */
public final class FolderLoader implements ModelLoader {
  private record Opened(SentenceEmbedder embedder, Optional<String> deployment) implements Loaded {
    @Override
    public EmbeddingModel model() {
      return embedder.forNewField().model();
    }

    @Override
    public float[] embed(String text) {
      return embedder.embedAll(List.of(text)).get(0);
    }

    @Override
    public List<float[]> embedDocuments(List<String> texts) {
      return embedder.forNewField().embedDocuments(texts);
    }

    @Override
    public TokenCounter tokenCounter() {
      return embedder.forNewField().tokenCounter();
    }

    @Override
    public int batchSize() {
      return embedder.textsPerRequest().orElse(Integer.MAX_VALUE);
    }
  }

  /** {@link java.util.ServiceLoader} calls it. */
  public FolderLoader() {}

  @Override
  public Loaded load(String folder) {
    SentenceEmbedder embedder = SentenceEmbedder.open(folder, 1);
    if (embedder.textsPerRequest().isEmpty()) {
      return new Opened(embedder, Optional.empty());
    }
    Endpoint endpoint = EndpointFile.read(Path.of(folder));
    return new Opened(embedder, Optional.of(endpoint.url() + " " + endpoint.limits().textBytes()));
  }

  @Override
  public TextScorer loadReranker(String folder) {
    return Reranker.open(Path.of(folder), 1)::score;
  }
}
