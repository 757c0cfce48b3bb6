package io.vicinal.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.ApiKey;
import io.vicinal.server.access.KeyTable.Buckets;
import io.vicinal.server.access.KeyTable.Secret;
import io.vicinal.server.audit.AuditLog;
import io.vicinal.server.audit.ClientRequest;
import io.vicinal.server.audit.Refusal;
import io.vicinal.server.metrics.AccessMetrics;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells who calls, by the header {@code Authorization: Bearer KEY} (RFC 6750). Thread safe. */
final class KeyGate implements Gate {
  private static final String SCHEME = "Bearer ";

  /** A refusal costs the node too, and tokens are kept for a second. */
  private static final long LEAST_PAUSE_MILLIS = 100;

  private final Supplier<List<ApiKey>> keys;
  private final BooleanSupplier areFresh;
  private final Clock clock;
  private final AuditLog audit;
  private final AccessMetrics metrics;
  private volatile KeyTable configured;
  private volatile KeyTable stored = KeyTable.EMPTY;

  /**
   * A gate that knows the configured keys at once.
   *
   * @param keys those of the catalog; throws until they are known
   * @param areFresh whether these may be trusted; see {@link KeyFreshness}
   */
  KeyGate(
      Supplier<List<ApiKey>> keys,
      BooleanSupplier areFresh,
      List<ApiKey> configured,
      Clock clock,
      AuditLog audit,
      AccessMetrics metrics) {
    this.keys = keys;
    this.areFresh = areFresh;
    this.configured = KeyTable.EMPTY.updated(configured);
    this.clock = clock;
    this.audit = audit;
    this.metrics = metrics;
  }

  /** Replaces the configured keys, and says whether they were others. */
  boolean configure(List<ApiKey> others) {
    boolean changed = !configured.isOf(others);
    configured = configured.updated(others);
    return changed;
  }

  @Override
  public Caller identify(ClientRequest request) {
    Bearer bearer = new Bearer(request);
    switch (request.kind()) {
      case READ, COMMAND -> bearer.reserve(0);
      case WRITE_STREAM, SEARCH_STREAM -> bearer.secret();
    }
    return new Caller(bearer);
  }

  @Override
  public void refused(ClientRequest request, Refusal reason, VicinalException error) {
    new Bearer(request).refused(reason, error);
  }

  private KeyTable stored() {
    KeyTable table = stored;
    return table.isOf(keys.get()) ? table : updateStored();
  }

  private synchronized KeyTable updateStored() {
    stored = stored.updated(keys.get());
    return stored;
  }

  private static boolean isOfScheme(String authorization) {
    return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /** The token of one request, which is hashed once and looked up again and again. */
  private final class Bearer implements Credential {
    private final ClientRequest request;
    private final @Nullable String hash;

    /** As last found, for the log of a request that outlives its key. */
    private volatile @Nullable Secret found;

    Bearer(ClientRequest request) {
      this.request = request;
      String header = request.authorization();
      this.hash =
          header != null && isOfScheme(header)
              ? ApiKey.hashOf(header.substring(SCHEME.length()).trim())
              : null;
    }

    @Override
    public Optional<ApiKey> key() {
      return Optional.ofNullable(secret()).map(Secret::key);
    }

    /** Null where none is asked for. */
    @Nullable Secret secret() {
      if (configured.isEmpty() && stored().isEmpty()) {
        return null;
      }
      if (hash == null) {
        String header = request.authorization();
        throw unauthenticated(
            Refusal.NO_KEY,
            (header == null || header.isBlank()
                    ? "no API key"
                    : "header Authorization of another scheme")
                + "; expected the header 'Authorization: Bearer KEY'");
      }
      Secret secret = configured.find(hash);
      if (secret == null) {
        requireFreshKeys();
        secret = stored().find(hash);
      }
      if (secret == null) {
        throw unauthenticated(
            Refusal.UNKNOWN_KEY,
            "an API key that this node does not know; expected one that was made and not revoked");
      }
      found = secret;
      requireUnexpired(secret);
      return secret;
    }

    /** The metrics are exempt, since they are how an operator learns what is wrong. */
    private void requireFreshKeys() {
      if (!areFresh.getAsBoolean()
          && !(request.kind() == ClientRequest.Kind.READ && request.target().equals("/metrics"))) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "Cannot check the API key: this node is behind the cluster's metadata, and may have"
                + " missed a revocation; use another node, or a key of access.admin-key-file");
      }
    }

    private void requireUnexpired(Secret secret) {
      String name = secret.key().name();
      if (hasCome(secret.overlapEnd())) {
        throw unauthenticated(
            Refusal.EXPIRED_KEY,
            "key '" + name + "' was rotated, and this secret has expired; expected the new one");
      }
      Instant end = secret.key().limits().expiresAt().orElse(null);
      if (hasCome(end)) {
        throw unauthenticated(
            Refusal.EXPIRED_KEY,
            "key '%s' expired at %s; an admin renews it with 'vicinal keys rotate %s'"
                .formatted(name, end, name));
      }
    }

    private boolean hasCome(@Nullable Instant end) {
      return end != null && clock.millis() >= end.toEpochMilli();
    }

    @Override
    public long reserveBatch(long longestWait) {
      long wait = reserve(longestWait);
      metrics.delayed(wait);
      return wait;
    }

    @Override
    public void refundBatch() {
      Optional.ofNullable(found).map(Secret::buckets).ifPresent(each -> bucket(each).refund());
    }

    private TokenBucket bucket(Buckets buckets) {
      return switch (request.kind()) {
        case READ, COMMAND -> buckets.requests();
        case WRITE_STREAM -> buckets.writes();
        case SEARCH_STREAM -> buckets.searches();
      };
    }

    long reserve(long longestWait) {
      Secret secret = secret();
      if (secret == null) {
        return 0;
      }
      if (secret.overlapEnd() != null) {
        metrics.usedFormerSecret(secret.key().name());
      }
      Buckets buckets = secret.buckets();
      if (buckets == null) {
        return 0;
      }
      long wait = bucket(buckets).reserve(longestWait);
      if (wait > longestWait) {
        long millis =
            Math.max(LEAST_PAUSE_MILLIS, TimeUnit.NANOSECONDS.toMillis(wait - longestWait - 1) + 1);
        VicinalException error =
            new RateLimitedException(
                "key '%s' is over its rate limit of %s a second; try again in %s ms"
                    .formatted(secret.key().name(), buckets.rate(), millis),
                Duration.ofMillis(millis));
        refused(Refusal.RATE_LIMITED, error);
        throw error;
      }
      return wait;
    }

    @Override
    public void refused(Refusal reason, VicinalException error) {
      metrics.refused(reason);
      audit.refused(request, keyName(), reason, String.valueOf(error.getMessage()));
    }

    @Override
    public void administered(String outcome, Supplier<JsonNode> body) {
      if (request.kind() != ClientRequest.Kind.READ) {
        audit.administered(request, keyName(), outcome, body);
      }
    }

    @Override
    public void deleted(String outcome, String collection, OptionalLong count) {
      audit.deleted(request, keyName(), outcome, collection, count);
    }

    private @Nullable String keyName() {
      Secret secret = found;
      return secret == null ? null : secret.key().name();
    }

    private VicinalException unauthenticated(Refusal reason, String message) {
      VicinalException error = new VicinalException(ErrorCode.UNAUTHENTICATED, message);
      refused(reason, error);
      return error;
    }
  }
}
