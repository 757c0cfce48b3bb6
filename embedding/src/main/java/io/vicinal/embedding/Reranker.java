package io.vicinal.embedding;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextScorer;
import io.vicinal.embedding.endpoint.EndpointFile;
import io.vicinal.embedding.endpoint.RerankClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Scores texts by their relevance to a query, as a {@code CrossEncoder} of sentence-transformers
 * does. Nothing is downloaded.
 *
 * <p>A folder needs {@code config.json}, {@code tokenizer.json}, and {@code onnx/model.onnx} or
 * {@code model.onnx}. A folder with {@code endpoint.json} instead stands for a model behind a
 * {@code /rerank} endpoint, to which the texts are sent.
 *
 * <p>Thread-safe. {@link #close} waits for the running calls of a local model.
 */
public final class Reranker implements AutoCloseable {

  private final TextScorer model;

  // Calls hold the read lock, close the write lock: native memory outlives every call.
  private final ReadWriteLock lifecycle = new ReentrantReadWriteLock();
  private volatile boolean closed;

  private Reranker(TextScorer model) {
    this.model = model;
  }

  /**
   * Loads a model. An endpoint gets no request yet.
   *
   * @param threads that compute each call, 1 to {@value SentenceEmbedder#MAX_THREADS}
   * @throws VicinalException {@code INVALID_ARGUMENT} for another number of threads; {@code
   *     INVALID_CONFIGURATION} if the model is not there or has a part that is not supported
   */
  public static Reranker open(Path folder, int threads) {
    SentenceEmbedder.checkThreads("a reranker", threads);
    return new Reranker(
        EndpointFile.isIn(folder)
            ? new RerankClient(EndpointFile.readReranker(folder), Clock.systemUTC())
            : CrossEncoder.load(folder, threads));
  }

  /** As {@link SentenceEmbedder#estimateMemory}. */
  public static long estimateMemory(Path folder) {
    ModelFiles files = new ModelFiles(folder);
    try {
      return EndpointFile.isIn(folder) ? 0 : files.loadedBytes(folder);
    } catch (IOException e) {
      throw files.unreadable(e);
    }
  }

  /** Whether the model runs in this process, and not behind an endpoint. */
  public boolean isLocal() {
    return model instanceof CrossEncoder;
  }

  /**
   * A score for each text, in the order of the texts. A larger score is better. The model does not
   * read the end of a text that is too long for it.
   *
   * @throws VicinalException {@code UNAVAILABLE} or {@code OVERLOADED} if an endpoint may succeed
   *     later
   */
  public float[] score(String query, List<String> texts) {
    if (!isLocal()) {
      return scoreIfOpen(query, texts);
    }
    lifecycle.readLock().lock();
    try {
      return scoreIfOpen(query, texts);
    } finally {
      lifecycle.readLock().unlock();
    }
  }

  private float[] scoreIfOpen(String query, List<String> texts) {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "reranker: expected it open, but close() was called");
    }
    return model.score(query, texts);
  }

  @Override
  public void close() {
    lifecycle.writeLock().lock();
    try {
      if (!closed && model instanceof CrossEncoder local) {
        local.close();
      }
      closed = true;
    } finally {
      lifecycle.writeLock().unlock();
    }
  }
}
