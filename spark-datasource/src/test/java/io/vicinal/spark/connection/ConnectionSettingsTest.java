package io.vicinal.spark.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.client.ConnectionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectionSettingsTest {
  @Test
  void takesAnAddressOfIpVersion6() {
    ConnectionOptions options = settings("grpc://[::1]:8741").toOptions();
    assertThat(options.uri().getHost()).isEqualTo("[::1]");
    assertThat(options.uri().getPort()).isEqualTo(8741);
  }

  @Test
  void takesTimeoutAndAttemptsToTheClient() {
    ConnectionSettings settings =
        ConnectionSettings.of(
            new CaseInsensitiveStringMap(
                Map.of(
                    "uri",
                    "grpc://node:8741",
                    "request-timeout-seconds",
                    "7",
                    "requestAttempts",
                    "3")));
    assertThat(settings.toOptions().requestTimeout()).isEqualTo(Duration.ofSeconds(7));
    assertThat(settings.toOptions().retry().attempts()).isEqualTo(3);
  }

  @Test
  void refusesAnAddressThatIsNone() {
    assertThatThrownBy(() -> settings("node:8741").toOptions())
        .hasMessage("address 'node:8741'; expected grpc://host:port or grpc+tls://host:port");
  }

  @Test
  void takesTheKeyOfAFileAndLetsEitherOptionOverrideTheOther(@TempDir Path folder)
      throws IOException {
    String file = Files.writeString(folder.resolve("key"), "filed\n").toString();
    CaseInsensitiveStringMap filed = options("apiKeyFile", file);
    CaseInsensitiveStringMap given = options("api-key", "given");

    assertThat(ConnectionSettings.of(TableOption.merge(given, filed)).apiKey()).isEqualTo("filed");
    assertThat(ConnectionSettings.of(TableOption.merge(filed, given)).apiKey()).isEqualTo("given");
  }

  @Test
  void refusesAFileWithoutExactlyOneKey(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("key");
    CaseInsensitiveStringMap filed = options("api-key-file", file.toString());
    assertThatThrownBy(() -> ConnectionSettings.of(filed))
        .hasMessageContaining(file + "', which cannot be read");
    Files.writeString(file, "\n");
    assertThatThrownBy(() -> ConnectionSettings.of(filed)).hasMessageContaining("has 0 lines");
    Files.writeString(file, "old\nnew\n");
    assertThatThrownBy(() -> ConnectionSettings.of(filed)).hasMessageContaining("has 2 lines");
  }

  @Test
  void aKeyWinsOverAFileUnlessItIsEmpty(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("key"), "filed");
    for (String key : List.of("", "set")) {
      Map<String, String> both =
          Map.of("uri", "grpc://node", "api-key", key, "api-key-file", file.toString());
      assertThat(ConnectionSettings.of(new CaseInsensitiveStringMap(both)).apiKey())
          .isEqualTo(key.isEmpty() ? "filed" : key);
    }
  }

  private static CaseInsensitiveStringMap options(String key, String value) {
    return new CaseInsensitiveStringMap(Map.of("uri", "grpc://node:8741", key, value));
  }

  private static ConnectionSettings settings(String uri) {
    return ConnectionSettings.of(new CaseInsensitiveStringMap(Map.of("uri", uri)));
  }
}
