package io.vicinal.server.access;

import io.vicinal.core.access.ApiKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keys by the hashes of their secrets, with their token buckets. Thread safe. */
final class KeyTable {
  static final KeyTable EMPTY = new KeyTable(List.of(), Map.of());

  private final List<ApiKey> keys;
  private final Map<String, Secret> secrets;

  /**
   * The rate limit of a key. Writes reserve tokens far ahead, so in a shared bucket they would
   * leave none for a sink's commit, or for a search.
   */
  record Buckets(int rate, TokenBucket requests, TokenBucket writes, TokenBucket searches) {}

  /**
   * A secret of a key.
   *
   * @param overlapEnd null unless a rotation has replaced it
   * @param buckets shared by all secrets of the key; null without a rate limit
   */
  record Secret(ApiKey key, @Nullable Instant overlapEnd, @Nullable Buckets buckets) {}

  private KeyTable(List<ApiKey> keys, Map<String, Secret> secrets) {
    this.keys = keys;
    this.secrets = secrets;
  }

  /** Takes no time for the same instance, which the catalog keeps until it changes. */
  boolean isOf(List<ApiKey> others) {
    return Objects.equals(keys, others);
  }

  /** The table of other keys; those that keep their rate limit keep their buckets. */
  KeyTable updated(List<ApiKey> others) {
    Map<String, Buckets> kept = new HashMap<>();
    for (Secret secret : secrets.values()) {
      if (secret.buckets() != null) {
        kept.put(secret.key().name(), secret.buckets());
      }
    }
    Map<String, Secret> next = new HashMap<>();
    for (ApiKey key : others) {
      Buckets buckets = buckets(key, kept.get(key.name()));
      next.put(key.sha256(), new Secret(key, null, buckets));
      for (ApiKey.FormerSecret former : key.formerSecrets()) {
        next.put(former.sha256(), new Secret(key, former.expiresAt(), buckets));
      }
    }
    return new KeyTable(others, next);
  }

  private static @Nullable Buckets buckets(ApiKey key, @Nullable Buckets before) {
    if (key.limits().rate().isEmpty()) {
      return null;
    }
    int rate = key.limits().rate().getAsInt();
    return before != null && before.rate() == rate
        ? before
        : new Buckets(
            rate,
            new TokenBucket(rate, System::nanoTime),
            new TokenBucket(rate, System::nanoTime),
            new TokenBucket(rate, System::nanoTime));
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  @Nullable Secret find(String hash) {
    return secrets.get(hash);
  }
}
