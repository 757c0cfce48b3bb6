package io.vicinal.server.backfill;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the texts that a model has refused, so that they are not sent again. Thread safe. */
final class RefusedTexts {
  /** A backfill stops at this many, which bounds the memory. */
  static final int LIMIT = 100_000;

  private final Map<UUID, String> reasons = new ConcurrentHashMap<>();

  void add(String text, String reason) {
    reasons.put(digest(text), reason.intern());
  }

  Optional<String> reason(String text) {
    return isEmpty() ? Optional.empty() : Optional.ofNullable(reasons.get(digest(text)));
  }

  boolean isEmpty() {
    return reasons.isEmpty();
  }

  boolean isFull() {
    return reasons.size() >= LIMIT;
  }

  private static UUID digest(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }
}
