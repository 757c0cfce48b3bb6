package io.vicinal.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CommitMode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedCollection;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.testkit.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What earlier releases stored opens whole and takes further writes. {@code compatibility/record}
 * says what is in the directories; their processes were killed, so the logs have unsealed writes.
 */
class StoredDataTest {
  private final Path temporary;

  StoredDataTest(@TempDir Path temporary) {
    this.temporary = temporary;
  }

  static Stream<Arguments> directories() {
    return Release.all().stream()
        .flatMap(each -> Stream.of("node", "encrypted").map(name -> Arguments.of(each, name)));
  }

  @ParameterizedTest
  @MethodSource("directories")
  void opensTheDirectoryOfANode(Release release, String name) throws IOException {
    Path folder = release.unpack(name, temporary);
    Map<String, JsonNode> books;
    try (ReleasedNode node = ReleasedNode.start(folder)) {
      for (String each : node.recordedNames()) {
        assertThat(node.scan(each)).as(each).isEqualTo(node.recorded(each));
      }
      node.assertRespondsAsTheRelease();
      books = change(node, "books", node.recorded("books"));
      node.post(
          "/v1/collections/books/schema",
          """
          {"changes": [{"op": "drop", "path": ["one_string"]},
                       {"op": "rename", "path": ["added"], "name": "one_string"}]}\
          """);
      for (JsonNode book : books.values()) {
        ObjectNode attributes = (ObjectNode) book.get("attributes");
        attributes.remove("one_string");
        Optional.ofNullable(attributes.remove("added"))
            .ifPresent(value -> attributes.set("one_string", value));
      }
      assertThat(node.scan("books")).isEqualTo(books);
    }

    try (ReleasedNode restarted = ReleasedNode.start(folder)) {
      assertThat(restarted.scan("books")).isEqualTo(books);
      assertThat(restarted.scan("books@monday")).isEqualTo(restarted.recorded("books@monday"));
    }
  }

  @ParameterizedTest
  @MethodSource("directories")
  void restoresASnapshot(Release release, String name) throws IOException {
    try (ReleasedNode node = ReleasedNode.start(release.unpack(name, temporary))) {
      node.post("/v1/collections/books/snapshots/monday/verify", "");
      node.post("/v1/restore", "{\"snapshot\": \"books@monday\", \"collection\": \"copy\"}");

      assertThat(node.scan("copy")).isEqualTo(node.recorded("books@monday"));
      change(node, "copy", node.recorded("books@monday"));
    }
  }

  @ParameterizedTest
  @MethodSource("directories")
  void restoresABackupOnANewNode(Release release, String name) throws IOException {
    try (ReleasedNode node = ReleasedNode.startEmpty(release.unpack(name, temporary))) {
      node.post("/v1/backups/books@monday/verify", "");
      node.post("/v1/backups/books@monday/restore", "{\"collection\": \"books\"}");

      assertThat(node.scan("books")).isEqualTo(node.recorded("books@monday"));
      change(node, "books", node.recorded("books@monday"));
    }
  }

  @ParameterizedTest
  @MethodSource("io.vicinal.testkit.Release#all")
  void theBackupsOfAReleaseBelongToItsNodeAndNotToAnEmptyOne(Release release) throws IOException {
    Path folder = release.unpack("node", temporary);
    try (ReleasedNode empty = ReleasedNode.startEmpty(folder)) {
      assertThat(empty.node().ask("DELETE", "/v1/backups/books@monday", "").body())
          .contains("DIRECTORY_IN_USE");
    }
    try (ReleasedNode upgraded = ReleasedNode.start(folder)) {
      upgraded.post("/v1/cluster/backups", "{\"name\": \"upgraded\"}");
      assertThat(upgraded.node().get("/v1/backups?details=true").body())
          .contains("books@monday", "\"foreign\":[]");
    }
  }

  @ParameterizedTest
  @MethodSource("io.vicinal.testkit.Release#all")
  void commitsAStagedTransaction(Release release) throws IOException {
    try (ReleasedNode node = ReleasedNode.start(release.unpack("node", temporary));
        RemoteDatabase database = node.node().connect()) {
      Staging staging = database.collection("staged").staging();

      staging.commit(
          staging.claim("job"), 1, staging.partsOf(new PartOwner("recorder")), CommitMode.APPEND);

      assertThat(node.scan("staged")).isEqualTo(node.recorded("books"));
    }
  }

  @ParameterizedTest
  @MethodSource("io.vicinal.testkit.Release#all")
  void opensTheDirectoryOfAnEmbeddedDatabase(Release release) throws IOException {
    Path folder = release.unpack("node", temporary);
    List<VectorRecord> books;
    try (ReleasedNode node = ReleasedNode.start(folder);
        RemoteDatabase database = node.node().connect()) {
      books = records(database.collection("books"));
      assertThat(books).hasSize(node.recorded("books").size());
    }

    Path embedded = folder.resolve("embedded");
    try (EmbeddedDatabase database = EmbeddedDatabase.open(embedded, DatabaseOptions.DEFAULT)) {
      assertThat(records(database.collection("books"))).isEqualTo(books);
      database.collection("books").delete(List.of(books.remove(0).id(), books.remove(0).id()));
      database.collection("books").upsert(books.subList(0, 5));
    }
    try (EmbeddedDatabase reopened = EmbeddedDatabase.open(embedded, DatabaseOptions.DEFAULT)) {
      assertThat(records(reopened.collection("books"))).isEqualTo(books);
      assertDropsAColumnAndMerges(reopened, books);
    }
    try (Stream<Path> files = Files.walk(embedded)) {
      assertThat(files.filter(file -> file.endsWith("segment.json")))
          .as("the segment that was sealed, and one that was merged")
          .map(Files::readString)
          .filteredOn(text -> text.contains("\"schemaId\" : 1"))
          .hasSizeGreaterThan(1);
    }
  }

  /** Each segment loses enough rows to be rewritten, and keeps some. */
  private static void assertDropsAColumnAndMerges(
      EmbeddedDatabase database, List<VectorRecord> books) {
    database.collection("books").flush();
    database.updateSchema("books", List.of(new SchemaChange.Drop("one_string")));
    EmbeddedCollection altered = database.collection("books");
    Set<String> fields = Set.copyOf(altered.schema().fieldNames());
    List<VectorRecord> expected = books.stream().map(book -> book.only(fields)).toList();

    altered.upsert(
        IntStream.range(0, books.size()).filter(i -> i % 2 == 0).mapToObj(expected::get).toList());
    altered.flush();
    altered.compact();

    assertThat(records(altered)).isEqualTo(expected).isNotEqualTo(books);
  }

  /** Deletes, inserts and patches a record, seals, and returns the records that are left. */
  private static Map<String, JsonNode> change(
      ReleasedNode node, String collection, Map<String, JsonNode> records) {
    Iterator<JsonNode> present = records.values().iterator();
    JsonNode deleted = present.next();
    ObjectNode patched = (ObjectNode) present.next();
    ObjectNode inserted = deleted.deepCopy();
    if (deleted.get("id").isTextual()) {
      inserted.put("id", "1000");
    } else {
      inserted.put("id", 1000);
    }
    String changes =
        """
        {"changes": [{"delete": %s}, {"upsert": %s},
                     {"patch": {"id": %s, "attributes": {"added": "by this build"}}}]}\
        """
            .formatted(deleted.get("id"), inserted, patched.get("id"));

    node.post("/v1/collections/" + collection + "/records/write", changes);
    node.post("/v1/collections/" + collection + "/flush", "");

    records.remove(deleted.get("id").asText());
    records.put("1000", inserted);
    patched.withObjectProperty("attributes").put("added", "by this build");
    assertThat(node.scan(collection)).isEqualTo(records);
    return records;
  }

  private static List<VectorRecord> records(VectorCollection collection) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    records.sort(Comparator.comparing(VectorRecord::id));
    return records;
  }
}
