package io.vicinal.embedding.endpoint;

import java.net.http.HttpHeaders;
import java.text.ParsePosition;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Optional;

/** Reads how long a response asks to wait, from the headers that OpenAI's client reads. */
final class RetryAfter {
  /** The limit of that client too. One wrong header must not silence a model for a day. */
  private static final Duration LONGEST = Duration.ofMinutes(2);

  private RetryAfter() {}

  /** Empty unless a header has a time that lies ahead. */
  static Optional<Duration> in(HttpHeaders headers, Instant now) {
    Optional<String> standard = headers.firstValue("retry-after");
    return headers
        .firstValue("retry-after-ms")
        .flatMap(text -> amount(text, 1))
        .or(() -> standard.flatMap(text -> amount(text, 1000)))
        .or(() -> standard.flatMap(RetryAfter::date).map(end -> Duration.between(now, end)))
        .filter(wait -> wait.compareTo(Duration.ZERO) > 0)
        .map(wait -> wait.compareTo(LONGEST) < 0 ? wait : LONGEST);
  }

  private static Optional<Duration> amount(String text, int unitMillis) {
    return text.matches("\\d+(\\.\\d+)?")
        ? Optional.of(Duration.ofMillis((long) Math.ceil(Double.parseDouble(text) * unitMillis)))
        : Optional.empty();
  }

  private static Optional<Instant> date(String text) {
    Object date =
        DateTimeFormatter.RFC_1123_DATE_TIME.toFormat().parseObject(text, new ParsePosition(0));
    return Optional.ofNullable((TemporalAccessor) date).map(Instant::from);
  }
}
