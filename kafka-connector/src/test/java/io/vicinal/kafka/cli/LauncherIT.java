package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Books.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordId;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.Texts;
import io.vicinal.testkit.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The packaged command, as {@code bin/vicinal} starts it. */
@ExtendWith(Platform.Secured.class)
class LauncherIT {
  @Test
  void commitsWhatItHasReadAtSigterm(Platform platform, @TempDir Path folder)
      throws IOException, InterruptedException {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publish(0, "a", Books.json("first"));
    books.publish(0, "b", "its dead letter tells that both were read");
    Path log = folder.resolve("log");

    Process process =
        start(
            books,
            platform.keys().admin(),
            log,
            "--batch-interval=PT1H",
            "--dead-letter-topic=" + bad.name());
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

  @Test
  @Tag("slow") // It starts the command twice.
  void stopsWhenItsKeyIsRevokedAndGoesOnWithAnother(Platform platform, @TempDir Path folder)
      throws IOException, InterruptedException {
    Books books = platform.books(2);
    books.publishNumbered(0, 10);
    String revoked = platform.keys().create("first-command", "write");
    Path log = folder.resolve("log");

    Process process = start(books, revoked, log);
    try {
      eventually().until(() -> !process.isAlive() || books.records().size() == 10);
      platform.keys().revoke("first-command");
      books.publishNumbered(10, 20);
      assertThat(process.waitFor()).as(Files.readString(log)).isEqualTo(1);
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(log))
        .contains("expected one that was made and not revoked")
        .doesNotContain(revoked);
    assertThat(books.records()).hasSize(10);

    // It would come back if its message were applied again.
    books.collection().delete(List.of(RecordId.of("9")));
    String key = platform.keys().create("second-command", "write");
    platform.keys().limit("second-command", 3);
    assertThat(RunningCommand.on(books, "--api-key=" + key, "--until-end").status()).isZero();

    assertThat(books.records()).hasSize(19).doesNotContainKey("9");
  }

  @Test
  @Tag("slow") // EmbedCommandTest embeds, and commitsWhatItHasReadAtSigterm runs the launcher.
  void embedsWithAKeyToWriteOnceAnAdministratorHasNamedTheModel(
      Platform platform, @TempDir Path folder) throws IOException, InterruptedException {
    Books books = Texts.books(platform, Texts.MEANING);
    books.publish(0, "a", "{\"title\": \"" + Texts.MEAL + "\"}");
    String key = platform.keys().create("embedding-command", "write");
    Path log = folder.resolve("log");

    RunningCommand refused = RunningCommand.on(books, "--api-key=" + key, "--embed=title=meaning");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err())
        .contains("role admin", "property 'embedding.meaning.model' to 'all-MiniLM-L6-v2'");
    Map<String, String> named = Map.of("embedding.meaning.model", "all-MiniLM-L6-v2");
    books.alter(schema -> schema.withLayout(schema.layout().withProperties(named)));

    Process process = start(books, key, log, "--embed=title=meaning", "--until-end");
    try {
      assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      process.destroyForcibly();
    }
    Texts.assertEmbedded(books.records().get("a"), "meaning", Texts.MEAL);
  }

  private static Process start(Books books, String key, Path log, String... more)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("../bin/vicinal", "ingest", "kafka"));
    command.addAll(RunningCommand.arguments(books, more));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("VICINAL_JAVA_OPTS", "-Xmx512m " + QuickJvm.OPTIONS);
    builder.environment().put("VICINAL_API_KEY", key);
    return builder.start();
  }
}
