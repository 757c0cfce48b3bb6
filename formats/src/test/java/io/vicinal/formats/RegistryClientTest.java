package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.FakeRegistry.Request;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.registry.RegistryClient;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryClientTest {
  private static final String PATH = "schemas/ids/1";
  private static final Map<String, Object> SCHEMA = Map.of("id", 1, "schema", "\"int\"");

  private FakeRegistry first;
  private FakeRegistry second;

  @BeforeEach
  void start() throws IOException {
    first = FakeRegistry.start();
    second = FakeRegistry.start();
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {503, 429, 401, 404})
  void failsOverAndStaysWithTheServerThatAnswered(int status) {
    first.answer(PATH, status, "{\"error_code\": 40403}");
    second.register(SCHEMA);
    RegistryClient client = client(first.option() + ", " + second.url());

    assertFetches(client);
    assertFetches(client);
    assertThat(first.requests()).hasSize(1);

    first.register(SCHEMA);
    second.close();
    assertFetches(client);
  }

  @Test
  void blamesTheMessageOnlyIfEveryServerLacksItsSchema() {
    RegistryClient client = client(first.option() + "," + second.url());
    assertFails(client, ErrorCode.INVALID_RECORD).contains(first.url(), second.url());

    second.answer(PATH, 500, "{\"error_code\": 50001}");
    assertFails(client, ErrorCode.UNAVAILABLE).contains("answers 500 with error code 50001");
  }

  @Test
  void getsATokenOnceAndAgainWhenItIsRejected() {
    RegistryClient client =
        oauthClient(
            "registry-oauth-scope=read all",
            "registry-logical-cluster=lsrc-1",
            "registry-identity-pool=pool-2");
    issue("one", "3600");
    assertFetches(client);
    assertFetches(client);

    Request grant = second.requests().get(0);
    assertThat(grant.body()).isEqualTo("grant_type=client_credentials&scope=read%20all");
    assertThat(second.authorizations()).containsExactly("Basic bWU6c2VjcmV0");
    Request read = first.requests().get(0);
    assertThat(read.headers().getFirst("target-sr-cluster")).isEqualTo("lsrc-1");
    assertThat(read.headers().getFirst("Confluent-Identity-Pool-Id")).isEqualTo("pool-2");

    issue("two", "3600");
    assertFetches(client);
  }

  @Test
  void sendsNoTokenThatHasExpired() {
    RegistryClient client = oauthClient();
    issue("one", "\"0\"");
    assertFetches(client);
    issue("two", "0");
    assertFetches(client);

    assertThat(first.authorizations()).containsExactly("Bearer one", "Bearer two");
  }

  @Test
  void stallsWithoutAccessAndShowsNoSecret() {
    RegistryClient client = oauthClient();
    second.answer("token", 400, "{\"error\": \"invalid_client\", \"detail\": \"secret\"}");
    assertFails(client, ErrorCode.UNAVAILABLE)
        .startsWith("the token endpoint " + second.url() + "/token answers 400 invalid_client");

    issue("secret\\nwith a line break", "60");
    assertFails(client, ErrorCode.UNAVAILABLE).contains("expected an access token");

    issue("secret", "60");
    first.acceptOnly("nobody");
    assertFails(client, ErrorCode.UNAVAILABLE).contains("401", "other credentials");
    assertFails(client(first.option(), "registry-token=secret"), ErrorCode.UNAVAILABLE);
  }

  @Test
  void usesStoresOfItsOwn(@TempDir Path folder) throws IOException, GeneralSecurityException {
    String pem = "registry-truststore=" + TestCertificate.create(folder, "both").certificate();
    Path store = folder.resolve("both.p12");
    String keys = "registry-keystore=" + store;
    String password = "registry-keystore-password=password";
    String trust = "registry-truststore=" + store;

    try (FakeRegistry secure = FakeRegistry.start(serverContext(store))) {
      secure.register(SCHEMA);
      String url = secure.option();

      assertFetches(client(url, pem, keys, password));
      assertFetches(client(url, trust, "registry-truststore-password=password", keys, password));
      assertFails(client(url, keys, password), ErrorCode.UNAVAILABLE)
          .contains("'registry-truststore'");
      assertFails(client(url, pem), ErrorCode.UNAVAILABLE).contains("does not answer");
      assertThatThrownBy(() -> client(url, trust))
          .hasMessageContainingAll("no certificate", "with registry-truststore-password");
      assertThatThrownBy(() -> client(url, keys, "registry-keystore-password=secret"))
          .hasMessageStartingWith("option 'registry-keystore' is '" + store)
          .hasMessageNotContaining("secret");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          url=http://a,                                      | is no plain HTTP URL
          url=http://a,http://me:hidden@b                    | without credentials
          url=http://a oauth-url=http://t                    | 'registry-oauth-client-id' is missing
          url=http://a oauth-client-secret=hidden            | only with registry-oauth-url
          url=http://a token=hidden user=me password=hidden  | only without registry-user
          url=http://a identity-pool=hiddené                 | cannot be sent
          url=http://a truststore=ca.pem                     | only with an https URL
          url=https://a truststore=absent.pem                | is 'absent.pem', which cannot be read
          url=https://a keystore=k.p12                       | -keystore-password' is missing
          """)
  void refusesOptionsThatCannotBeMeant(String options, String reason) {
    String[] named = Stream.of(options.split(" ")).map("registry-"::concat).toArray(String[]::new);

    assertThatThrownBy(() -> client(named))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hidden");
  }

  /** The first server is the registry, and the second issues its tokens. */
  private RegistryClient oauthClient(String... options) {
    first.register(SCHEMA);
    Stream<String> always =
        Stream.of(
            first.option(),
            "registry-oauth-url=" + second.url() + "/token?key=secret",
            "registry-oauth-client-id=me",
            "registry-oauth-client-secret=secret");
    return client(Stream.concat(always, Stream.of(options)).toArray(String[]::new));
  }

  private void issue(String token, String lifetime) {
    second.answer(
        "token", 200, "{\"access_token\": \"%s\", \"expires_in\": %s}".formatted(token, lifetime));
    first.acceptOnly("Bearer " + token);
  }

  private static SSLContext serverContext(Path file) throws IOException, GeneralSecurityException {
    char[] password = "password".toCharArray();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static RegistryClient client(String... options) {
    return new RegistryClient(RegistryOptions.of(Docs.options(options)).orElseThrow());
  }

  private static void assertFetches(RegistryClient client) {
    assertThat(client.schema(PATH).text()).isEqualTo("\"int\"");
  }

  private static AbstractStringAssert<?> assertFails(RegistryClient client, ErrorCode code) {
    VicinalException error =
        catchThrowableOfType(VicinalException.class, () -> client.schema(PATH));
    assertThat(error.code()).isEqualTo(code);
    return assertThat(error.getMessage()).doesNotContain("secret");
  }
}
