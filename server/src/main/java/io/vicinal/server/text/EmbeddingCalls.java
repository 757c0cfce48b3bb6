package io.vicinal.server.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Embeds any number of texts in short calls, and repeats those that meet an outage of an endpoint.
 * Immutable.
 */
final class EmbeddingCalls {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
  private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

  private final DocumentModel model;
  private final Patience patience;

  EmbeddingCalls(DocumentModel model, Patience patience) {
    this.model = model;
    this.patience = patience;
  }

  TokenCounter counter() {
    return model.counter();
  }

  /** The vector of each text. */
  Map<String, float[]> embed(Collection<String> texts) {
    // A model pads the texts of a call to the longest.
    List<String> sorted =
        texts.stream().distinct().sorted(Comparator.comparingInt(String::length)).toList();
    Map<String, float[]> vectors = new HashMap<>();
    for (int first = 0; first < sorted.size(); first += model.textsPerCall()) {
      List<String> some =
          sorted.subList(first, Math.min(sorted.size(), first + model.textsPerCall()));
      Iterator<float[]> embedded = call(some, first).iterator();
      some.forEach(text -> vectors.put(text, embedded.next()));
    }
    return vectors;
  }

  private List<float[]> call(List<String> texts, int embedded) {
    Duration waited = Duration.ZERO;
    while (true) {
      patience.proceed();
      try {
        return model.calls().apply(texts);
      } catch (VicinalException e) {
        Duration backoff = Collections.min(List.of(waited.plus(FIRST_PAUSE), LONGEST_PAUSE));
        Duration pause =
            Collections.max(List.of(backoff, RateLimitedException.retryAfter(e).orElse(backoff)));
        waited = waited.plus(pause);
        boolean isOutage = e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.OVERLOADED;
        if (!isOutage || !patience.bears(e, waited, embedded)) {
          throw e;
        }
        pause(pause);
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
