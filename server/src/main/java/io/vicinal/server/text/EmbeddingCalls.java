package io.vicinal.server.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextVectors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Embeds any number of texts in short calls, and repeats those that meet an outage of an endpoint.
 * Immutable.
 */
public final class EmbeddingCalls {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
  private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();
  private static final Set<ErrorCode> OUTAGES = Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OVERLOADED);

  /** A lenient write waits this long for a rate limit, well within a client's timeout. */
  private static final Duration LENIENT_WAIT = Duration.ofSeconds(10);

  private final DocumentModel model;
  private final WaitPolicy waitPolicy;

  /** The calls of a model, for a writer who waits that long. */
  public EmbeddingCalls(DocumentModel model, WaitPolicy waitPolicy) {
    this.model = model;
    this.waitPolicy = waitPolicy;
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
    TextVectors result = new TextVectors();
    for (List<String> some : groups(texts)) {
      result.addAll(
          call(
              some,
              earlier + result.vectors().size(),
              model.calls(),
              OUTAGES,
              Duration.ZERO,
              failure -> {
                throw failure;
              }));
      if (!result.refusals().isEmpty()) {
        break;
      }
    }
    return result;
  }

  /** As {@link #embed}, but it goes on after a refused text. */
  public TextVectors embedPastRefusals(Collection<String> texts, int earlier) {
    TextVectors result = new TextVectors();
    groups(texts).forEach(some -> result.addAll(embed(some, earlier + result.vectors().size())));
    return result;
  }

  /**
   * As {@link #embed}, for a write that must not fail. It goes on after a refused text, and waits
   * only for a rate limit. After any other failure, the remaining texts count as refused.
   */
  TextVectors embedLeniently(Collection<String> texts, int earlier) {
    TextVectors result = new TextVectors();
    List<VicinalException> failures = new ArrayList<>();
    for (List<String> some : groups(texts)) {
      if (failures.isEmpty()) {
        result.addAll(
            call(
                some,
                earlier + result.vectors().size(),
                model.lenientCalls(),
                Set.of(ErrorCode.OVERLOADED),
                LENIENT_WAIT,
                failures::add));
      }
      if (!failures.isEmpty()) {
        some.forEach(text -> result.refuse(text, String.valueOf(failures.get(0).getMessage())));
      }
    }
    // A call also fails if its writer has gone, and then nothing is to be written.
    waitPolicy.proceed();
    return result;
  }

  /** The texts of each call. A model pads them to the longest, so they are sorted by length. */
  private List<List<String>> groups(Collection<String> texts) {
    List<String> sorted =
        texts.stream().distinct().sorted(Comparator.comparingInt(String::length)).toList();
    List<List<String>> groups = new ArrayList<>();
    for (int first = 0; first < sorted.size(); first += model.textsPerCall()) {
      groups.add(sorted.subList(first, Math.min(sorted.size(), first + model.textsPerCall())));
    }
    return groups;
  }

  /**
   * Returns no vectors if the model fails and {@code onFailure} does not throw.
   *
   * @param grace how long it retries even if the writer would not
   */
  private TextVectors call(
      List<String> texts,
      int embedded,
      Function<List<String>, List<float[]>> calls,
      Set<ErrorCode> retried,
      Duration grace,
      Consumer<VicinalException> onFailure) {
    long graceEnd = System.nanoTime() + grace.toNanos();
    Duration waited = Duration.ZERO;
    while (true) {
      waitPolicy.proceed();
      try {
        return TextVectors.of(texts, calls);
      } catch (VicinalException e) {
        Duration backoff = Collections.min(List.of(waited.plus(FIRST_PAUSE), LONGEST_PAUSE));
        Optional<Duration> told = RateLimitedException.retryAfter(e);
        waited = told.isPresent() ? waited : waited.plus(backoff);
        Duration pause = told.orElse(backoff);
        boolean isInGrace = pause.compareTo(Duration.ofNanos(graceEnd - System.nanoTime())) < 0;
        if (!retried.contains(e.code())
            || !(waitPolicy.shouldRetry(e, waited, embedded) || isInGrace)) {
          onFailure.accept(e);
          return new TextVectors();
        }
        pause(pause);
      }
    }
  }

  private void pause(Duration pause) {
    long end = System.nanoTime() + pause.toNanos();
    for (long left = pause.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(Math.min(left, LOOK_NANOS));
      waitPolicy.proceed();
    }
  }
}
