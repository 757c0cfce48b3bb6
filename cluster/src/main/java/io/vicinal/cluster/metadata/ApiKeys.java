package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.cluster.raft.entry.KeyReplacement;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.KeyLimits;
import io.vicinal.core.access.Role;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API keys of a cluster, in the log of its metadata. As long as there is none, whoever reaches
 * a node may do everything.
 *
 * <p>A key has 256 random bits, so that its hash needs neither salt nor many rounds, and looking it
 * up tells nobody by its time how near a guess was.
 *
 * <p>Thread safe.
 */
public final class ApiKeys {
  /** Begins every key, for those who look for keys in places where none should be. */
  public static final String PREFIX = "vicinal_";

  private static final Logger logger = LoggerFactory.getLogger(ApiKeys.class);
  private static final int KEY_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final MetadataLog metadata;
  private final boolean alone;

  public ApiKeys(MetadataLog metadata) {
    this(metadata, true);
  }

  private ApiKeys(MetadataLog metadata, boolean alone) {
    this.metadata = metadata;
    this.alone = alone;
  }

  /**
   * The same keys, where somebody can manage them without having one of them: otherwise one of them
   * must be an admin's that does not expire.
   */
  public ApiKeys besideAnotherAdmin() {
    return new ApiKeys(metadata, false);
  }

  /** What is known of the keys, the oldest first. */
  public List<ApiKey> list() {
    return metadata.apiKeys();
  }

  /** As {@link #create(String, Role, List, KeyLimits)}, without limits. */
  public String create(String name, Role role, List<String> collections) {
    return create(name, role, collections, KeyLimits.NONE);
  }

  /**
   * Makes a key. From the first one on, every caller needs one.
   *
   * @param name unique
   * @param collections patterns; see {@link ApiKey}
   * @return the key, which is nowhere else
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when there is one of that name, and
   *     when the first one could not manage others
   */
  public String create(String name, Role role, List<String> collections, KeyLimits limits) {
    String key = newSecret();
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    ApiKey made = new ApiKey(name, role, collections, ApiKey.hashOf(key), now).with(limits);
    synchronized (metadata) {
      if (list().isEmpty() && !isManaged(List.of(made))) {
        throw Invalid.argument(
            "key '"
                + name
                + "' would be the first, and could not manage others; expected one with role admin"
                + " for all collections that does not expire, or access.admin-key-file");
      }
      if (metadata.create(made) != MetadataResult.DONE) {
        throw Invalid.argument("key '" + name + "' exists already; expected another name");
      }
    }
    logger.info("API key '{}' was made: role {} for {}", name, role, collections);
    return key;
  }

  /**
   * Gives a key a new secret; see {@link ApiKey#rotated}.
   *
   * @param limits changes the renewed limits
   * @return the secret, which is nowhere else
   * @throws VicinalException as {@link #update} does
   */
  public String rotate(String name, Duration overlap, UnaryOperator<KeyLimits> limits) {
    String secret = newSecret();
    replace(
        name,
        key -> {
          ApiKey rotated = key.rotated(ApiKey.hashOf(secret), overlap, Instant.now());
          return rotated.with(limits.apply(rotated.limits()));
        });
    logger.info("API key '{}' was rotated, with an overlap of {}", name, overlap);
    return secret;
  }

  /**
   * Changes the limits of a key, and returns it.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when there is none of that name, or
   *     when all that can manage keys would expire; {@link ErrorCode#CONDITION_FAILED} when another
   *     node changed it at the same time
   */
  public ApiKey update(String name, UnaryOperator<KeyLimits> limits) {
    ApiKey updated = replace(name, key -> key.with(limits.apply(key.limits())));
    logger.info("API key '{}' has new limits", name);
    return updated;
  }

  private ApiKey replace(String name, UnaryOperator<ApiKey> change) {
    metadata.awaitLatest();
    synchronized (metadata) {
      ApiKey from =
          list().stream()
              .filter(key -> key.name().equals(name))
              .findAny()
              .orElseThrow(() -> noKey(name));
      ApiKey to = change.apply(from);
      MetadataResult result =
          metadata.replace(new KeyReplacement(from, to, alone && from.isPermanentAdmin()));
      if (result == MetadataResult.LAST_ADMIN) {
        throw Invalid.argument(
            "nobody could manage keys once key '"
                + name
                + "' has expired; expected another with role admin for all collections that does"
                + " not expire, or access.admin-key-file");
      }
      if (result != MetadataResult.DONE) {
        throw new VicinalException(
            ErrorCode.CONDITION_FAILED, "key '" + name + "' was changed meanwhile; try again");
      }
      return to;
    }
  }

  /**
   * Takes a key away: the next request with it is refused.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when there is none of that name, or
   *     when nobody could manage those that are left
   */
  public void revoke(String name) {
    synchronized (metadata) {
      List<ApiKey> left = list().stream().filter(key -> !key.name().equals(name)).toList();
      boolean isLast = left.size() < list().size() && !isManaged(left);
      // Another node may be about to take away the other one.
      MetadataResult result = isLast ? MetadataResult.LAST_ADMIN : metadata.revokeKey(name, alone);
      if (result == MetadataResult.LAST_ADMIN) {
        throw Invalid.argument(
            "key '"
                + name
                + "' is the last that can manage keys; expected another with role admin for all"
                + " collections that does not expire, since a node without keys is open to"
                + " everybody");
      }
      if (result != MetadataResult.DONE) {
        throw noKey(name);
      }
    }
    logger.info("API key '{}' was revoked", name);
  }

  /**
   * Adds the keys of a backup; those that are here stay.
   *
   * @return the names of those that were left out, because another key has their name
   */
  public List<String> restore(List<ApiKey> keys) {
    synchronized (metadata) {
      if (list().isEmpty() && !keys.isEmpty() && !isManaged(keys)) {
        throw Invalid.argument(
            "no API key of the backup could manage the others; expected one with role admin for all"
                + " collections that does not expire here before");
      }
      // An admin's first, in case this is cut off.
      keys.stream()
          .sorted(Comparator.comparing(key -> !key.isPermanentAdmin()))
          .forEach(metadata::create);
      return keys.stream().filter(key -> !list().contains(key)).map(ApiKey::name).toList();
    }
  }

  private boolean isManaged(List<ApiKey> keys) {
    return !alone || keys.stream().anyMatch(ApiKey::isPermanentAdmin);
  }

  private static String newSecret() {
    byte[] bytes = new byte[KEY_BYTES];
    RANDOM.nextBytes(bytes);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private VicinalException noKey(String name) {
    return Invalid.argument(
        "no key '" + name + "'; the keys are " + list().stream().map(ApiKey::name).toList());
  }
}
