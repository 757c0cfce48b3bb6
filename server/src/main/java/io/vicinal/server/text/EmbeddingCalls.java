package io.vicinal.server.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextVectors;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Embeds any number of texts in short calls, and repeats those that meet an outage of an endpoint.
 * Immutable.
 */
public final class EmbeddingCalls {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
  private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

  private final DocumentModel model;
  private final Patience patience;

  /** The calls of a model, for a writer who waits that long. */
  public EmbeddingCalls(DocumentModel model, Patience patience) {
    this.model = model;
    this.patience = patience;
  }

  TokenCounter counter() {
    return model.counter();
  }

  /**
   * The vector of each text. It ends early, after the first call of which a text is refused.
   *
   * @param earlier the number of other vectors that a failure would lose
   */
  public TextVectors embed(Collection<String> texts, int earlier) {
    // A model pads the texts of a call to the longest.
    List<String> sorted =
        texts.stream().distinct().sorted(Comparator.comparingInt(String::length)).toList();
    TextVectors result = new TextVectors();
    for (int first = 0;
        first < sorted.size() && result.refusals().isEmpty();
        first += model.textsPerCall()) {
      List<String> some =
          sorted.subList(first, Math.min(sorted.size(), first + model.textsPerCall()));
      result.addAll(call(some, earlier + first));
    }
    return result;
  }

  private TextVectors call(List<String> texts, int embedded) {
    Duration waited = Duration.ZERO;
    while (true) {
      patience.proceed();
      try {
        return TextVectors.of(texts, model.calls());
      } catch (VicinalException e) {
        Duration backoff = Collections.min(List.of(waited.plus(FIRST_PAUSE), LONGEST_PAUSE));
        Optional<Duration> told = RateLimitedException.retryAfter(e);
        waited = told.isPresent() ? waited : waited.plus(backoff);
        boolean isOutage = e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.OVERLOADED;
        if (!isOutage || !patience.bears(e, waited, embedded)) {
          throw e;
        }
        pause(told.orElse(backoff));
      }
    }
  }

  private void pause(Duration pause) {
    long end = System.nanoTime() + pause.toNanos();
    for (long left = pause.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(Math.min(left, LOOK_NANOS));
      patience.proceed();
    }
  }
}
