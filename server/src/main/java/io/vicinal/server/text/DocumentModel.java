package io.vicinal.server.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import io.vicinal.api.internal.document.TokenCounter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Embeds the texts that a vector field stores, with its model's prompt for documents.
 *
 * @param counter measures the chunks
 * @param textsPerCall the most that {@code calls} is given at a time
 * @param calls returns a vector for each text, in their order
 * @param lenientCalls the same for a lenient source, whose writer does not expect a long wait
 */
public record DocumentModel(
    TokenCounter counter,
    int textsPerCall,
    Function<List<String>, List<float[]>> calls,
    Function<List<String>, List<float[]>> lenientCalls) {
  /** A model whose calls are all awaited. */
  public DocumentModel(
      TokenCounter counter, int textsPerCall, Function<List<String>, List<float[]>> calls) {
    this(counter, textsPerCall, calls, calls);
  }

  /**
   * The same model, whose lenient calls fail with {@link ErrorCode#UNAVAILABLE} after a time. Each
   * runs on its own thread, which goes on until the model answers or reaches its own timeout.
   */
  public DocumentModel withLenientTimeout(Duration timeout) {
    return new DocumentModel(counter, textsPerCall, calls, texts -> callWithin(timeout, texts));
  }

  private List<float[]> callWithin(Duration timeout, List<String> texts) {
    try {
      return CompletableFuture.supplyAsync(
              () -> calls.apply(texts),
              call -> Daemons.thread("vicinal-lenient-embedding", call).start())
          .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "the model gave no answer in " + timeout.toMillis() + " ms", e);
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
