package io.vicinal.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.server.logging.Redaction;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
  private static void configure(String option, String value) {
    NodeConfiguration unused =
        NodeConfiguration.of(Settings.of(List.of(new Setting(option, value, "the test"))));
  }

  @ParameterizedTest
  @CsvSource({
    "azure.credentials-file, AccountName=lake;AccountKey=c2VjcmV0",
    "backups.azure.uri, BlobEndpoint=https://lake.example.com;SharedAccessSignature=sig=c2VjcmV0",
    "shared.location, abfss://data:c2VjcmV0@lake.dfs.core.windows.net",
    "lake.locations, abfss://data@lake.dfs.core.windows.net/a?sig=c2VjcmV0",
    "gcs.credentials-file, '{\"private_key\": \"c2VjcmV0\"}'"
  })
  void showsNoKeyThatIsInTheWrongPlace(String option, String value) {
    assertThatThrownBy(() -> configure(option, value))
        .hasMessageContainingAll(option, "not shown")
        .hasMessageNotContaining("c2VjcmV0");
    assertThat(Redaction.ofUri(value)).doesNotContain("c2VjcmV0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backups.azure.uri", "shared.location", "lake.locations"})
  void showsAMistypedContainer(String option) {
    String mistyped = "abfss://Data@lake.core.windows.net/a";

    assertThatThrownBy(() -> configure(option, mistyped)).hasMessageContaining(mistyped);
    assertThat(Redaction.ofUri(mistyped)).isEqualTo(mistyped);
  }
}
