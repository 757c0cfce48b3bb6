package io.vicinal.formats.options;

import static io.vicinal.formats.options.FormatOptions.refused;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses the options for the connection to a schema registry, which docs/kafka/registry.md
 * describes. Errors never quote a value, since it may be a secret.
 */
public final class RegistryOptions {
  public static final String URL = "registry-url";
  static final String USER = "registry-user";
  static final String PASSWORD = "registry-password";
  static final String TOKEN = "registry-token";
  static final String OAUTH_URL = "registry-oauth-url";
  static final String OAUTH_CLIENT_ID = "registry-oauth-client-id";
  static final String OAUTH_CLIENT_SECRET = "registry-oauth-client-secret";
  static final String OAUTH_SCOPE = "registry-oauth-scope";
  static final String LOGICAL_CLUSTER = "registry-logical-cluster";
  static final String IDENTITY_POOL = "registry-identity-pool";
  public static final String TRUSTSTORE = "registry-truststore";
  public static final String TRUSTSTORE_PASSWORD = "registry-truststore-password";
  public static final String KEYSTORE = "registry-keystore";
  public static final String KEYSTORE_PASSWORD = "registry-keystore-password";
  public static final String KEY_PASSWORD = "registry-key-password";

  /** The names of all options of the registry. */
  public static final List<String> NAMES =
      List.of(
          URL,
          USER,
          PASSWORD,
          TOKEN,
          OAUTH_URL,
          OAUTH_CLIENT_ID,
          OAUTH_CLIENT_SECRET,
          OAUTH_SCOPE,
          LOGICAL_CLUSTER,
          IDENTITY_POOL,
          TRUSTSTORE,
          TRUSTSTORE_PASSWORD,
          KEYSTORE,
          KEYSTORE_PASSWORD,
          KEY_PASSWORD);

  /** The servers of one registry; each ends with a slash. */
  public final List<URI> urls;

  /** The header, if it does not change. */
  public final Optional<String> authorization;

  public final Optional<OAuthClient> oauth;
  public final Map<String, String> headers = new HashMap<>();

  private final Map<String, String> given;

  private RegistryOptions(Map<String, String> given, String servers) {
    this.given = given;
    urls =
        Stream.of(servers.split(",", -1))
            .map(String::strip)
            .map(text -> url(URL, text.endsWith("/") ? text : text + "/"))
            .toList();
    authorization = basic(USER, PASSWORD).or(() -> headerValue(TOKEN).map(t -> "Bearer " + t));
    oauth =
        basic(OAUTH_CLIENT_ID, OAUTH_CLIENT_SECRET)
            .map(credentials ->
                new OAuthClient(
                    url(OAUTH_URL, text(OAUTH_URL).orElseThrow()), credentials, text(OAUTH_SCOPE)));
    headerValue(LOGICAL_CLUSTER).ifPresent(id -> headers.put("target-sr-cluster", id));
    headerValue(IDENTITY_POOL).ifPresent(id -> headers.put("Confluent-Identity-Pool-Id", id));
    checkTls();
  }

  /** Those among the options of a format; empty if it has no registry. */
  public static Optional<RegistryOptions> of(Map<String, String> given) {
    together(given, USER, PASSWORD);
    together(given, OAUTH_URL, OAUTH_CLIENT_ID);
    together(given, OAUTH_URL, OAUTH_CLIENT_SECRET);
    together(given, KEYSTORE, KEYSTORE_PASSWORD);
    onlyWith(given, OAUTH_URL, OAUTH_SCOPE);
    onlyWith(given, TRUSTSTORE, TRUSTSTORE_PASSWORD);
    onlyWith(given, KEYSTORE, KEY_PASSWORD);
    NAMES.forEach(option -> onlyWith(given, URL, option));
    List<String> logins = Stream.of(USER, TOKEN, OAUTH_URL).filter(given::containsKey).toList();
    if (logins.size() > 1) {
      throw refused(logins.get(1), "has no effect; expected it only without " + logins.get(0));
    }
    return Optional.ofNullable(given.get(URL)).map(urls -> new RegistryOptions(given, urls));
  }

  /** Returns whether a value consists of visible ASCII characters. */
  public static boolean fitsHeader(String value) {
    return value.matches("[!-~]+");
  }

  /** Returns the value of an option, if it is set. */
  public Optional<String> text(String option) {
    return Optional.ofNullable(given.get(option));
  }

  private static void together(Map<String, String> given, String leader, String option) {
    if (given.containsKey(leader) && !given.containsKey(option)) {
      throw refused(option, "is missing; expected it with " + leader);
    }
    onlyWith(given, leader, option);
  }

  private static void onlyWith(Map<String, String> given, String leader, String option) {
    if (given.containsKey(option) && !given.containsKey(leader)) {
      throw refused(option, "has no effect; expected it only with " + leader);
    }
  }

  /** Whoever gives a store believes that the connection is encrypted. */
  private void checkTls() {
    boolean tls =
        Stream.concat(urls.stream(), oauth.map(OAuthClient::endpoint).stream())
            .anyMatch(url -> url.getScheme().equals("https"));
    for (String store : List.of(TRUSTSTORE, KEYSTORE)) {
      if (!tls && given.containsKey(store)) {
        throw refused(store, "has no effect; expected it only with an https URL");
      }
    }
  }

  private Optional<String> basic(String user, String password) {
    return text(user)
        .map(name -> (name + ":" + given.get(password)).getBytes(StandardCharsets.UTF_8))
        .map(pair -> "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  private Optional<String> headerValue(String option) {
    Optional<String> value = text(option);
    if (value.isPresent() && !fitsHeader(value.get())) {
      throw refused(option, "cannot be sent; expected printable ASCII without spaces");
    }
    return value;
  }

  private static URI url(String option, String text) {
    String expected = "; expected one such as https://registry:8081, without credentials in it";
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw refused(option, "is no URL (" + e.getReason() + ")" + expected);
    }
    boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
    if (!http || url.getHost() == null || url.getUserInfo() != null) {
      throw refused(option, "is no plain HTTP URL" + expected);
    }
    return url;
  }
}
