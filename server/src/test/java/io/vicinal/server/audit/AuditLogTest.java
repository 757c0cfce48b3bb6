package io.vicinal.server.audit;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  private static final int MAX_BYTES = 150_000;

  private final AtomicInteger failures = new AtomicInteger();
  private final Path folder;
  private final AuditLog log;

  AuditLogTest(@TempDir Path folder) {
    this.folder = folder;
    this.log = AuditLog.open(folder, MAX_BYTES, Clock.systemUTC(), failures::incrementAndGet);
  }

  @Test
  void countsAFloodInFewLinesAndStillNamesOthers() throws IOException {
    for (int i = 0; i < 5000; i++) {
      log.refused(request("10.0.0.1", "/" + i), null, Refusal.NO_KEY, "no");
    }
    log.refused(request("10.0.0.2", "/other"), null, Refusal.NO_KEY, "no");
    log.summarize();
    log.summarize();

    assertThat(lines("anonymous"))
        .map(line -> line.get("client").asText() + " " + line.get("count"))
        .containsExactly(
            "10.0.0.1 1", "10.0.0.1 1", "10.0.0.1 1", "10.0.0.1 1", "10.0.0.2 1", "10.0.0.1 4996");
  }

  @Test
  void aLongFloodStaysInItsRoomAndPushesNothingElseOut() throws IOException {
    administer("{}");
    log.refused(request("10.0.0.1", "/"), "shop", Refusal.FORBIDDEN, "no");
    for (int minute = 0; minute < 8; minute++) {
      for (int i = 0; i < 500; i++) {
        log.refused(request("client" + i, "\n".repeat(8000)), null, Refusal.UNKNOWN_KEY, "no");
      }
      log.summarize();
    }

    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(MAX_BYTES / 3);
    }
    assertThat(lines("anonymous.9")).isNotEmpty();
    assertThat(lines("administration")).hasSize(1);
    assertThat(lines("refusals")).hasSize(1);
  }

  @Test
  void logsKnownParametersOnlyAndBeginsANewLineAfterATornOne() throws IOException {
    Path file = Files.writeString(folder.resolve("administration.jsonl"), "{\"ti");
    administer("{'collection': {'name': 'c', 'x': 1}, 'collections': ['a', 'b'], 'token': 't'}");

    assertThat(Files.readAllLines(file).get(1).replace('"', '\''))
        .startsWith("{'time'")
        .endsWith("'parameters':{'collection':'c','collections':'a,b'}}");
  }

  @Test
  void reportsALineThatItCannotWriteAndGoesOn() throws IOException {
    Path obstacle =
        Files.createSymbolicLink(
            folder.resolve("administration.jsonl"), folder.resolve("gone/file"));
    administer("{}");
    Files.delete(obstacle);
    administer("{}");

    assertThat(failures).hasValue(1);
    assertThat(lines("administration")).hasSize(1);
  }

  @Test
  void aNodeDoesNotStartWithoutTheLogThatItIsToKeep() throws IOException {
    Path data = folder.resolve("data");
    Map.of(
            "audit.directory=" + data.resolve("audit"),
            "outside the data directory",
            "audit.directory=" + Files.createFile(folder.resolve("file")),
            "a writable directory",
            "audit.max-size=1KiB",
            "1MiB or more")
        .forEach((setting, error) ->
            assertRefused(
                ErrorCode.INVALID_CONFIGURATION, () -> TestNode.start(data, setting), error));
  }

  private void administer(String body) {
    log.administered(
        request("10.0.0.1", "/v1/keys"),
        "root",
        "ok",
        () -> Json.read(body.replace('\'', '"'), JsonNode.class, "body"));
  }

  private static ClientRequest request(String client, String path) {
    return new ClientRequest(ClientRequest.Kind.COMMAND, "POST", path, "1", () -> client, null);
  }

  private List<JsonNode> lines(String name) throws IOException {
    return Files.readAllLines(folder.resolve(name + ".jsonl")).stream()
        .map(line -> Json.read(line, JsonNode.class, "line"))
        .toList();
  }
}
