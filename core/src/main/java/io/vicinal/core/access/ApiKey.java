package io.vicinal.core.access;

import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.text.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A key that callers of a node show. The key itself is known to its owner alone; what is here tells
 * whether somebody has it.
 *
 * @param name what people call it, unique; letters, digits, '_' and '-', at most 128
 * @param role what its owner may do
 * @param collections with which collections: names in which '*' stands for any characters, one or
 *     more
 * @param sha256 the hash of the key, in lower-case hexadecimal digits
 * @param createdAt when it was made, in whole seconds
 * @param limits its expiry and rate limit
 * @param formerSecrets those that rotations have replaced, the oldest first
 */
public record ApiKey(
    String name,
    Role role,
    List<String> collections,
    String sha256,
    Instant createdAt,
    KeyLimits limits,
    List<FormerSecret> formerSecrets) {
  /** Stands for every collection. */
  public static final String ALL = "*";

  /** Longer ones are no names, and would take long to compare with a pattern. */
  private static final int LONGEST_NAME = 128;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,128}");
  private static final Pattern COLLECTIONS = Pattern.compile("[A-Za-z0-9_*-]{1,128}");
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  /**
   * A secret that a rotation has replaced.
   *
   * @param sha256 its hash
   * @param expiresAt the end of its overlap with the next one
   */
  public record FormerSecret(String sha256, Instant expiresAt) {}

  /** Refuses what is no name, no pattern and no hash. */
  public ApiKey {
    collections = List.copyOf(collections);
    formerSecrets = List.copyOf(formerSecrets);
    if (!NAME.matcher(name).matches()) {
      throw Invalid.argument(
          "key name '" + name + "'; expected letters, digits, '_' or '-', at most 128");
    }
    if (collections.isEmpty()) {
      throw Invalid.argument(
          "key '" + name + "' for no collection; expected one or more, or '*' for all");
    }
    for (String pattern : collections) {
      if (!COLLECTIONS.matcher(pattern).matches()) {
        throw Invalid.argument(
            "collections '"
                + pattern
                + "' of key '"
                + name
                + "'; expected a name, in which '*' stands for any characters");
      }
    }
    if (!SHA256.matcher(sha256).matches()) {
      throw new IllegalArgumentException("a hash of " + sha256.length() + " characters");
    }
  }

  /** A key without limits that was never rotated. */
  public ApiKey(
      String name, Role role, List<String> collections, String sha256, Instant createdAt) {
    this(name, role, collections, sha256, createdAt, KeyLimits.NONE, List.of());
  }

  /** The hash of a key that somebody shows. */
  public static String hashOf(String key) {
    return HexFormat.of().formatHex(Sha256.of(key));
  }

  /** Whether the owner may that with the collection of a name. */
  public boolean allows(Role needed, String collection) {
    return role.includes(needed)
        && collection.length() <= LONGEST_NAME
        && collections.stream().anyMatch(each -> fits(each, collection));
  }

  /** Whether the owner may everything, and so manages the keys. */
  public boolean allowsEverything() {
    return role == Role.ADMIN && collections.contains(ALL);
  }

  /** Whether the owner can manage the keys, now and at any later time. */
  public boolean isPermanentAdmin() {
    return allowsEverything() && limits.expiry().isEmpty();
  }

  /** Whether it has nothing that release 0.1 would overlook. */
  public boolean isPlain() {
    return limits.equals(KeyLimits.NONE) && formerSecrets.isEmpty();
  }

  /** This key with other limits. */
  public ApiKey with(KeyLimits others) {
    return new ApiKey(name, role, collections, sha256, createdAt, others, formerSecrets);
  }

  /**
   * This key with a new secret, whose lifetime begins now. Every earlier secret ends with the
   * overlap, or when it would have ended anyway.
   */
  public ApiKey rotated(String hash, Duration overlap, Instant now) {
    if (overlap.isNegative() || overlap.compareTo(KeyLimits.LONGEST) > 0) {
      throw Invalid.argument("an overlap of " + overlap + "; expected 0 to 100 years");
    }
    // Not now: a node whose clock is behind would go on taking a secret that has leaked.
    Instant wanted =
        overlap.isZero() ? Instant.EPOCH : now.plus(overlap).truncatedTo(ChronoUnit.MILLIS);
    Instant end = earlier(wanted, limits.expiresAt().orElse(Instant.MAX));
    List<FormerSecret> former =
        Stream.concat(
                formerSecrets.stream().filter(each -> each.expiresAt().isAfter(now)),
                Stream.of(new FormerSecret(sha256, end)))
            .map(each -> new FormerSecret(each.sha256(), earlier(each.expiresAt(), end)))
            .toList();
    KeyLimits renewed =
        limits.expiry().map(each -> limits.expiringIn(each.lifetime(), now)).orElse(limits);
    return new ApiKey(name, role, collections, hash, createdAt, renewed, former);
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /** Every request asks, so the usual patterns do without a regular expression. */
  private static boolean fits(String pattern, String name) {
    int star = pattern.indexOf('*');
    if (star < 0) {
      return name.equals(pattern);
    }
    return star == pattern.length() - 1
        ? name.regionMatches(0, pattern, 0, star)
        : name.matches(pattern.replace("*", ".*"));
  }
}
