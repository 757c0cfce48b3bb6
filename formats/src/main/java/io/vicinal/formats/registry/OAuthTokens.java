package io.vicinal.formats.registry;

import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.options.OAuthClient;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.registry.RegistryHttp.Response;
import java.net.http.HttpRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Fetches and caches access tokens by OAuth's client credentials grant (RFC 6749, section 4.4). */
final class OAuthTokens {
  /** Of its lifetime, as in Confluent's client. */
  private static final double USED_SHARE = 0.8;

  /** Of a token that does not say. */
  private static final long DEFAULT_LIFETIME_SECONDS = 300;

  private final OAuthClient client;
  private final RegistryHttp http;
  private @Nullable String token;
  private long requestedAt;
  private long usableNanos;

  OAuthTokens(OAuthClient client, RegistryHttp http) {
    this.client = client;
    this.http = http;
  }

  /** A token that is not about to expire. */
  String current() {
    if (token == null || System.nanoTime() - requestedAt >= usableNanos) {
      token = null;
      requestedAt = System.nanoTime();
      Response response = http.send(client.toString(), request());
      token = accessToken(response);
      usableNanos = (long) (USED_SHARE * TimeUnit.SECONDS.toNanos(lifetime(response)));
    }
    return token;
  }

  void discard() {
    token = null;
  }

  private HttpRequest.Builder request() {
    String scope = client.scope().map(names -> "&scope=" + SchemaId.encode(names)).orElse("");
    return HttpRequest.newBuilder(client.endpoint())
        .header("Accept", "application/json")
        .header("Authorization", client.authorization())
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials" + scope));
  }

  private String accessToken(Response response) {
    if (response.status() == 200
        && response.document().get("access_token") instanceof String issued
        && RegistryOptions.fitsHeader(issued)) {
      return issued;
    }
    // Only a code of the RFC is shown: a description may repeat the credentials.
    String code =
        response.document().get("error") instanceof String error
                && error.matches("(invalid|unauthorized|unsupported)_[a-z_]{1,20}")
            ? " " + error
            : "";
    throw RegistryHttp.unavailable(
        client.toString(),
        "answers " + response.status() + code + "; expected an access token",
        null);
  }

  /** Some issuers write the number as a string. */
  private static long lifetime(Response response) {
    Object given = response.document().get("expires_in");
    Long seconds = given == null ? null : Numbers.whole(Numbers.ifText(given));
    return seconds == null ? DEFAULT_LIFETIME_SECONDS : seconds;
  }
}
