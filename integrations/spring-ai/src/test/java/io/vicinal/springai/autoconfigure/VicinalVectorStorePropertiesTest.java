package io.vicinal.springai.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.client.ConnectionOptions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class VicinalVectorStorePropertiesTest {
  @Test
  void passesTheKeyAndTheTimeoutToTheClientAndPrintsNoKey() {
    VicinalVectorStoreProperties properties =
        bind(Map.of("store.api-key", "secret", "store.request-timeout", "2m"));

    assertThat(properties.connection())
        .isEqualTo(
            ConnectionOptions.of("grpc://127.0.0.1:8741")
                .withApiKey("secret")
                .withRequestTimeout(Duration.ofMinutes(2)));
    assertThat(properties.toString()).doesNotContain("secret");
  }

  @Test
  void takesABlankKeyForNone() {
    assertThat(bind(Map.of("store.api-key", "")).connection().apiKey()).isEmpty();
  }

  private static VicinalVectorStoreProperties bind(Map<String, String> values) {
    return new Binder(new MapConfigurationPropertySource(values))
        .bindOrCreate("store", VicinalVectorStoreProperties.class);
  }
}
