package io.vicinal.server.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.regions.Region;

final class S3CredentialsTest {
  @ParameterizedTest
  @CsvSource({
    "'', the file is missing or unreadable",
    "[prod];aws_access_key_id=hush, the file has no [default]",
    "[default];aws_access_key_id=hush, no aws_secret_access_key"
  })
  void saysWhatItsFileLacks(String lines, String reason, @TempDir Path folder) throws IOException {
    Path file = folder.resolve("aws");
    if (!lines.isEmpty()) {
      Files.writeString(file, lines.replace(';', '\n'));
    }

    assertThatThrownBy(
            S3Credentials.of(Optional.of(file), Region.US_EAST_1, Map.of())::resolveCredentials)
        .hasMessageContainingAll("(" + reason + ")", file.toString())
        .hasMessageNotContaining("hush");
  }
}
