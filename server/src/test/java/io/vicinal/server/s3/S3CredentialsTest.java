package io.vicinal.server.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.regions.Region;

final class S3CredentialsTest {
  @ParameterizedTest
  @CsvSource({
    "AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY, the node's AWS_ACCESS_KEY_ID",
    "AWS_WEB_IDENTITY_TOKEN_FILE, the node's AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_ACCESS_KEY_ID, the AWS SDK's default chain"
  })
  void namesItsOriginWithoutResolvingIt(String variables, String origin) {
    Map<String, String> environment =
        Stream.of(variables.split(" ", -1)).collect(Collectors.toMap(name -> name, name -> "hush"));

    assertThat(
            S3Credentials.of("lake.s3", Optional.empty(), Region.US_EAST_1, environment).origin())
        .startsWith(origin)
        .doesNotContain("hush");
  }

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
            S3Credentials.of("lake.s3", Optional.of(file), Region.US_EAST_1, Map.of())
                ::resolveCredentials)
        .hasMessageContainingAll("(" + reason + ")", file + " (lake.s3.credentials-file)")
        .hasMessageNotContaining("hush");
  }
}
