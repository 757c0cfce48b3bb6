package io.vicinal.server.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.server.config.S3Options;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class S3ReaderTest {
  @Test
  void refusesADirectoryBucketBeforeAnyRequest() {
    S3Options options =
        new S3Options(
            "lake.s3",
            "us-east-1",
            Optional.of(URI.create("http://127.0.0.1")),
            S3Options.Addressing.PATH,
            Optional.empty(),
            Optional.empty(),
            1);
    Map<String, String> keys = Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");
    try (S3Reader reader = S3Reader.open(options, Duration.ofSeconds(1), keys)) {
      assertThatThrownBy(() -> reader.files("lake--use1-az4--x-s3"))
          .hasMessageContainingAll("lake--use1-az4--x-s3", "S3 Express", "general purpose bucket");
      assertThat(reader.files("lake-x-s3").below(List.of("books")).location("file"))
          .isEqualTo("s3://lake-x-s3/books/file");
    }
  }
}
