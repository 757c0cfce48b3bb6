package io.vicinal.embedding;

import io.vicinal.api.TextEmbedding;

/** {@link MiniLmEmbedder} as a service. It computes on the threads that call it. */
public final class MiniLmEmbedding implements TextEmbedding {
  private final MiniLmEmbedder embedder = MiniLmEmbedder.open();

  /** Loads the model, which takes about a second; {@link java.util.ServiceLoader} calls it. */
  public MiniLmEmbedding() {}

  @Override
  public float[] embed(String text) {
    return embedder.embed(text);
  }
}
