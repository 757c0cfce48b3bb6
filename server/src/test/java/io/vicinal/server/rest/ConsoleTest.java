package io.vicinal.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Staging;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.server.TestNode.Answer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's files, and the routes that were made for it. */
class ConsoleTest {
  private static final Path SOURCES = Path.of("../console/src/main/web");
  private static final String POINTS = "/v1/collections/points";

  private static TestNode node;

  @BeforeAll
  static void start(@TempDir Path data) {
    node = TestNode.start(data);
    node.post(
        "/v1/collections",
        "{'name': 'points', 'shards': 2, 'vectors': {'v': {'dimension': 2, 'metric': 'euclidean'},"
            + " 'wide': {'dimension': 4096, 'metric': 'dot', 'nullable': true}}}");
    String records =
        IntStream.range(0, 1000)
            .mapToObj(id -> "{'id': %d, 'vectors': {'v': [%d, 0.5]}}".formatted(id, id))
            .collect(Collectors.joining(",", "{'records': [", "]}"));
    assertThat(node.post(POINTS + "/records", records).body()).contains("\"upserted\":1000");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void servesThePageUnderAStrictPolicy() {
    for (String path : List.of("/console", "/console/")) {
      Answer page = node.get(path);
      assertThat(page.body()).contains("<title>Vicinal</title>");
      assertThat(page.header("Content-Type")).startsWith("text/html");
      assertThat(page.header("Content-Security-Policy"))
          .contains("default-src 'none'")
          .doesNotContain("unsafe", "*");
    }
  }

  @Test
  void servesEveryModuleAndThePlottingLibrary() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      assertThat(files.filter(file -> file.toString().endsWith(".js")))
          .isNotEmpty()
          .allSatisfy(file -> {
            Answer module = node.get("/console/" + SOURCES.toUri().relativize(file.toUri()));
            assertThat(module.body()).isEqualTo(Files.readString(file));
            assertThat(module.header("Content-Type")).startsWith("text/javascript");
          });
    }
    assertThat(node.get("/console/lib/d3.js").body()).contains("scaleLinear");
  }

  @Test
  void describesEveryKeyThatTheConsoleReads() throws IOException {
    String types = Files.readString(SOURCES.resolve("types.ts"));
    String description = node.get("/openapi.json").body();

    assertThat(Pattern.compile("(\\w+)\\??: ").matcher(types).results().map(key -> key.group(1)))
        .isNotEmpty()
        .allMatch(key -> description.contains('"' + key + "\":"));
  }

  @Test
  void namesLogsAsTheConsoleExpects() {
    assertThat(node.get("/v1/cluster").json().get("logs").findValuesAsText("name"))
        .contains("collection 'points', shard 1");
  }

  @Test
  void servesNothingElse() {
    for (String file : List.of("absent.js", "types.ts", "pages", "..%2Fconsole%2Fmain.js")) {
      assertThat(node.get("/console/" + file).status()).as(file).isIn(400, 404);
    }
  }

  @Test
  void sendsNoFileThatTheBrowserHas() {
    String tag = node.get("/console/main.js").header("ETag");

    assertThat(
            Stream.of("/console/main.js", "/console/style.css")
                .map(path -> node.request("GET", path, "").header("If-None-Match", tag).build()))
        .extracting(request -> node.send(request).status())
        .containsExactly(304, 200);
  }

  @Test
  void samplesFromAllRecordsThatMatch() {
    JsonNode sample = node.post(POINTS + "/sample", "{'size': 200, 'filter': 'id < 800'}").json();
    List<Integer> ids = new ArrayList<>();
    sample.get("ids").forEach(id -> ids.add(id.intValue()));

    assertThat(sample.get("count").intValue()).isEqualTo(800);
    assertThat(ids).hasSize(200).doesNotHaveDuplicates();
    assertThat(ids.stream().collect(Collectors.groupingBy(id -> id / 200)))
        .containsOnlyKeys(0, 1, 2, 3)
        .allSatisfy((quarter, drawn) -> assertThat(drawn).hasSizeBetween(25, 75));
    assertThat(node.post(POINTS + "/sample", "{'size': 9, 'filter': 'id = 3'}").body())
        .isEqualTo("{\"count\":1,\"ids\":[3]}");
  }

  @Test
  void returnsARowOfFloatsForEachId() throws IOException, InterruptedException {
    HttpRequest request =
        node.request(
                "POST", POINTS + "/records/vectors", "{\"field\": \"v\", \"ids\": [7, -1, 2, 7]}")
            .header("Accept-Encoding", "gzip")
            .build();

    byte[] matrix = HttpClient.newHttpClient().send(request, BodyHandlers.ofByteArray()).body();

    assertThat(ByteBuffer.wrap(matrix).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer())
        .isEqualTo(FloatBuffer.wrap(new float[] {7, 0.5f, Float.NaN, Float.NaN, 2, 0.5f, 7, 0.5f}));
  }

  @Test
  void refusesSamplesAndMatricesOutOfBounds() {
    String many = "{'field': 'wide', 'ids': [" + "1,".repeat(1024) + "1]}";

    assertThat(node.post(POINTS + "/sample", "{}").body()).contains("'size' is missing");
    assertThat(node.post(POINTS + "/sample", "{'size': 0}").body()).contains("expected 1 to 10000");
    assertThat(node.post(POINTS + "/records/vectors", many).body())
        .contains("1025 ids; expected at most 1024");
    assertThat(node.post(POINTS + "/records/vectors", "{'field': 'w', 'ids': []}").body())
        .contains("UNKNOWN_FIELD");
  }

  @Test
  void listsWritersAndStagedBatchesAlsoThroughAnAlias() {
    node.post("/v1/aliases", "{'alias': 'latest', 'collection': 'points'}");
    node.post(
        POINTS + "/records/write",
        "{'transaction': {'writer': 'job', 'number': 7}, 'changes': [{'delete': -1}]}");
    try (RemoteDatabase client = node.connect()) {
      Staging staging = client.collection("points").staging();
      staging.claim("claimed");
      staging.stage(List.of(new Mutation.Delete(RecordId.of(1))), Duration.ofHours(1));
    }

    assertThat(node.get("/v1/collections/latest/writers").body().replace('"', '\''))
        .matches(
            "\\Q{'writers':[{'writer':'claimed','number':0,'epoch':\\E[1-9]\\d*"
                + "\\Q},{'writer':'job','number':7,'epoch':0,'idleMillis':\\E\\d+"
                + "\\Q}],'staged':{'batches':1,\\E.*");
  }

  @Test
  void saysThatASnapshotHasNoWriters() {
    node.post(POINTS + "/snapshots", "{'name': 'monday'}");

    assertThat(node.get(POINTS + "@monday/writers").body())
        .contains("'points@monday' has no writers");
  }
}
