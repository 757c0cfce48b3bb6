package io.vicinal.core.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StoredJson;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** An {@link ApiKey} as JSON, in the catalog and in the entries of its log. */
public final class ApiKeyJson {
  private static final String EXPIRES_AT = "expiresAt";
  private static final String LIFETIME = "lifetime";
  private static final String RATE_LIMIT = "rateLimit";
  private static final String FORMER_SECRETS = "formerSecrets";

  private ApiKeyJson() {}

  /** Adds the fields of a key to a JSON object. */
  public static void write(ApiKey key, ObjectNode json) {
    json.put("name", key.name());
    json.put("role", key.role().text());
    ArrayNode collections = json.putArray("collections");
    key.collections().forEach(collections::add);
    json.put("sha256", key.sha256());
    json.put("createdAt", key.createdAt().toString());
    key.limits()
        .expiry()
        .ifPresent(end ->
            json.put(EXPIRES_AT, end.at().toString()).put(LIFETIME, end.lifetime().toString()));
    key.limits().rate().ifPresent(rate -> json.put(RATE_LIMIT, rate));
    if (!key.formerSecrets().isEmpty()) {
      ArrayNode secrets = json.putArray(FORMER_SECRETS);
      for (ApiKey.FormerSecret each : key.formerSecrets()) {
        secrets
            .addObject()
            .put("sha256", each.sha256())
            .put(EXPIRES_AT, each.expiresAt().toString());
      }
    }
  }

  /**
   * The inverse of {@link #write}.
   *
   * @throws io.vicinal.core.io.DamagedFileException when the object is no key
   */
  public static ApiKey read(StoredJson json) {
    List<String> collections = new ArrayList<>();
    json.node().path("collections").forEach(each -> collections.add(each.asText()));
    try {
      return new ApiKey(
          json.text("name"),
          Role.of(json.text("role")),
          collections,
          json.text("sha256"),
          Instant.parse(json.text("createdAt")),
          limits(json),
          json.node().has(FORMER_SECRETS)
              ? json.list(FORMER_SECRETS).stream().map(ApiKeyJson::formerSecret).toList()
              : List.of());
    } catch (VicinalException | IllegalArgumentException | DateTimeException e) {
      throw json.damaged("an API key", "" + e.getMessage());
    }
  }

  private static KeyLimits limits(StoredJson json) {
    return new KeyLimits(
        json.findText(EXPIRES_AT)
            .map(
                at -> new KeyLimits.Expiry(Instant.parse(at), Duration.parse(json.text(LIFETIME)))),
        json.node().has(RATE_LIMIT)
            ? OptionalInt.of(json.integer(RATE_LIMIT))
            : OptionalInt.empty());
  }

  private static ApiKey.FormerSecret formerSecret(StoredJson json) {
    return new ApiKey.FormerSecret(json.text("sha256"), Instant.parse(json.text(EXPIRES_AT)));
  }
}
