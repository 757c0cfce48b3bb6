package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Books.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The packaged command, as {@code bin/vicinal} starts it. */
@ExtendWith(Platform.Shared.class)
class LauncherIT {
  @Test
  void commitsWhatItHasReadAtSigterm(Platform platform, @TempDir Path folder)
      throws IOException, InterruptedException {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publish(0, "a", Books.json("first"));
    books.publish(0, "b", "its dead letter tells that both were read");
    List<String> command = new ArrayList<>(List.of("../bin/vicinal", "ingest", "kafka"));
    command.addAll(
        RunningCommand.arguments(
            books, "--batch-interval=PT1H", "--dead-letter-topic=" + bad.name()));
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("VICINAL_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");

    Process process = builder.start();
    try {
      eventually().until(() -> !process.isAlive() || Files.readString(log).contains("offset 0"));
      assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
      assertThat(bad.messages(1)).hasSize(1);
      assertThat(books.titles()).isEmpty();
      process.destroy();
      assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      process.destroyForcibly();
    }

    assertThat(books.titles()).isEqualTo(Map.of("a", "first"));
    assertThat(books.mirrored(RunningCommand.group(books), 0)).isEqualTo(2);
  }
}
