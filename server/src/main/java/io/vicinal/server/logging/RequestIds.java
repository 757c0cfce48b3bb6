package io.vicinal.server.logging;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** By what a request is known to its client and in the node's log. */
public final class RequestIds {
  /** The header that carries it, in requests and answers. */
  public static final String HEADER = "x-request-id";

  /** What may be echoed and logged without harm. */
  private static final Pattern LEGAL = Pattern.compile("[A-Za-z0-9._:/+=@-]{1,128}");

  private RequestIds() {}

  /** The client's id if it is a legal one, otherwise a new one. */
  public static String accept(@Nullable String told) {
    return told != null && LEGAL.matcher(told).matches()
        ? Redaction.of(told)
        : randomUuid().toString();
  }

  /**
   * An id is no secret, so it need not wait for the lock of {@link UUID#randomUUID}'s generator.
   */
  private static UUID randomUuid() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long withVersion4 = (random.nextLong() & ~0xf000L) | 0x4000L;
    long withVariant = (random.nextLong() >>> 2) | Long.MIN_VALUE;
    return new UUID(withVersion4, withVariant);
  }
}
