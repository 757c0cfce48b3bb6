package io.vicinal.server.access;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.ChangeFollower;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.server.TestNode.Answer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the owners of keys may do, over REST and over Flight. */
class AccessTest {
  private static final VectorRecord RECORD =
      VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 0));

  private final TestNode node;
  private final String admin;

  AccessTest(@TempDir Path data) {
    node = TestNode.start(data);
    // Nobody needs a key for the first one.
    admin = create("", "operator", "admin", "*");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void asksForAKeyFromTheFirstOneOn() {
    assertThat(node.get("/livez").status()).isEqualTo(200);
    assertThat(node.get("/readyz").status()).isEqualTo(200);
    assertThat(node.get("/openapi.json").status()).isEqualTo(200);
    for (String path :
        List.of("/v1/collections", "/metrics", "/v1/keys", "/v1/node", "/v1/cluster")) {
      assertThat(get("", path).status()).as(path).isEqualTo(401);
      assertThat(get("vicinal_guess", path).status()).as(path).isEqualTo(401);
      assertThat(get(admin, path).status()).as(path).isEqualTo(200);
    }
    assertRefused(
        ErrorCode.UNAUTHENTICATED, node::connect, "no API key", "'Authorization: Bearer KEY'");
  }

  @Test
  void letsReadersReadAndNothingElse() {
    String reader = create(admin, "reader", "read", "books");
    try (VectorDatabase all = connect(admin);
        RemoteDatabase database = connect(reader)) {
      all.createCollection(spec("books")).upsert(List.of(RECORD));
      all.createCollection(spec("films"));
      VectorCollection books = database.collection("books");
      assertThat(database.collectionNames()).containsExactly("books");
      assertThat(books.get(List.of(RECORD.id()), Projection.ALL)).containsExactly(RECORD);
      assertThat(books.search(SearchRequest.nearest("v", DenseVector.of(1, 0), 1)).neighbors())
          .hasSize(1);
      books.scan(ScanRequest.ALL).close();
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> books.upsert(List.of(RECORD)),
          "key 'reader' has role read for books; expected one with role write");
      assertRefused(ErrorCode.FORBIDDEN, () -> database.collection("films"), "'films'");
      assertRefused(ErrorCode.FORBIDDEN, () -> database.dropCollection("books"), "role admin");
      assertRefused(
          ErrorCode.FORBIDDEN, () -> database.addAttributes("books", List.of()), "role admin");
      assertRefused(ErrorCode.FORBIDDEN, books::flush, "role write");
      assertRefused(ErrorCode.FORBIDDEN, database.collection("books")::compact, "role write");
      assertThat(database.collection("books").shards()).hasSize(1);
      Staging staging = database.collection("books").staging();
      assertRefused(ErrorCode.FORBIDDEN, () -> staging.claim("w"), "role write");
      assertRefused(ErrorCode.FORBIDDEN, () -> staging.partsOf(new PartOwner("w")), "role write");
      assertRefused(
          ErrorCode.FORBIDDEN, () -> staging.stage(List.of(), Staging.MAX_KEEP), "role write");
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> staging.commit(new WriterClaim("w", 1), 1, List.of(), CommitMode.REPLACE),
          "role write");
      assertRefused(
          ErrorCode.FORBIDDEN, () -> books.createSnapshot("s", Optional.empty()), "role admin");
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> books.createSnapshot("changes.s", Optional.of(Duration.ofHours(1))),
          "role write");
      assertThat(get(reader, "/v1/collections/books").status()).isEqualTo(200);
      assertThat(get(reader, "/v1/collections/films").status()).isEqualTo(403);
      for (String path : List.of("/v1/keys", "/v1/backups", "/metrics", "/v1/cluster")) {
        assertThat(get(reader, path).status()).as(path).isEqualTo(403);
      }
    }
  }

  @Test
  void letsAWriterKeepPositionsAndNoOtherSnapshots() {
    try (RemoteDatabase all = connect(admin);
        RemoteDatabase database = connect(create(admin, "writer", "write", "books"))) {
      all.createCollection(spec("books")).createSnapshot("s", Optional.empty());
      RemoteCollection books = database.collection("books");
      ChangeFollower follower = books.changes().follower("f", Duration.ofHours(1));
      follower.mark();
      String position = follower.mark();
      follower.release(position);

      assertThat(books.snapshots()).extracting(Snapshot::name).containsExactly("s", position);
      assertRefused(ErrorCode.FORBIDDEN, () -> books.deleteSnapshot("s"), "role admin");

      String lasting = "changes.lasting";
      Optional<Duration> tooLong = Optional.of(Snapshot.MAX_POSITION_KEEP.plusHours(1));
      assertRefused(
          ErrorCode.FORBIDDEN, () -> books.createSnapshot(lasting, tooLong), "role admin");
      assertRefused(
          ErrorCode.FORBIDDEN, () -> books.createSnapshot(lasting, Optional.empty()), "role admin");
      all.collection("books").createSnapshot(lasting, Optional.empty());
      assertRefused(ErrorCode.FORBIDDEN, () -> books.deleteSnapshot(lasting), "role admin");
      all.collection("books").deleteSnapshot(lasting);
    }
  }

  @Test
  void letsOnlyAdminsOfEverythingChangeTheCluster() {
    String owner = create(admin, "owner", "admin", "books");
    String writer = create(admin, "writer", "write", "*");
    Map.of(
            "moves",
            "{'collection': 'books', 'shard': 0, 'to': 'd'}",
            "balance",
            "",
            "splits",
            "{'collection': 'books', 'shards': 0}",
            "replicas",
            "{'collection': 'books', 'replicas': 3}",
            "nodes",
            "{'name': 'd', 'address': 'db4:8742'}",
            "nodes/d/drain",
            "",
            "nodes/d/maintenance",
            "",
            "nodes/d/undrain",
            "",
            "nodes/d",
            "")
        .forEach((route, body) -> {
          String method = route.equals("nodes/d") ? "DELETE" : "POST";
          String path = "/v1/cluster/" + route;
          assertThat(send("", method, path, body).status()).as(path).isEqualTo(401);
          assertThat(send(owner, method, path, body).status()).as(path).isEqualTo(403);
          assertThat(send(writer, method, path, body).status()).as(path).isEqualTo(403);
          assertThat(send(admin, method, path, body).body())
              .contains(route.equals("splits") ? "no collection" : "standalone node");
        });
  }

  @Test
  void letsAdminsOfSomeCollectionsManageThose() {
    String owner = create(admin, "owner", "admin", "books-*");
    try (VectorDatabase all = connect(admin);
        VectorDatabase database = connect(owner)) {
      all.createCollection(spec("films")).createSnapshot("s", Optional.empty());
      database.createCollection(spec("books-1")).createSnapshot("s", Optional.empty());
      database.restoreCollection("books-1@s", "books-2", Existing.KEPT);
      database.dropCollection("books-1");
      assertThat(database.collectionNames()).containsExactly("books-2");
      assertRefused(
          ErrorCode.FORBIDDEN, () -> database.createCollection(spec("films2")), "'films2'");
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> database.restoreCollection("films@s", "books-3", Existing.KEPT),
          "'films'");
      assertRefused(
          ErrorCode.FORBIDDEN,
          () -> database.restoreCollection("books-2@s", "films", Existing.REPLACED),
          "'films'");
      assertThat(get(owner, "/v1/keys").status()).isEqualTo(403);
    }
  }

  @Test
  void letsOnlyWritersCommitAndReadersAskHowFarTheyAre() {
    TransactionId first = new TransactionId("loader", 1);
    List<Mutation> changes = List.of(new Mutation.Upsert(RECORD));
    String key = create(admin, "reader", "read", "*");
    try (VectorDatabase writer = connect(admin);
        VectorDatabase reader = connect(key)) {
      VectorCollection written = writer.createCollection(spec("once"));
      VectorCollection read = reader.collection("once");
      String body = "{'transaction': {'writer': 'loader', 'number': 1}, 'changes': []}";

      assertRefused(ErrorCode.FORBIDDEN, () -> read.commit(first, changes));
      assertThat(send(key, "POST", "/v1/collections/once/records/write", body).status())
          .isEqualTo(403);
      assertThat(written.commit(first, changes).upserted()).isEqualTo(1);
      assertThat(written.commit(first, changes).replayed()).isTrue();
      assertThat(written.commit(new TransactionId("loader", 2), List.of()).replayed()).isFalse();
      assertThat(read.lastCommitted("loader")).isEqualTo(2);
    }
  }

  @Test
  void knowsTheKeyOfTheConfigurationBeforeAnyOther(@TempDir Path folder) throws IOException {
    String key = "0123456789abcdef".repeat(4);
    Path file = Files.writeString(folder.resolve("key"), key + "\n");
    try (TestNode other = TestNode.start(folder.resolve("data"), "access.admin-key-file=" + file);
        VectorDatabase database =
            RemoteDatabase.connect(
                ConnectionOptions.of(other.node().flightUri()).withApiKey(key))) {
      database.createCollection(spec("books"));
      assertThat(other.get("/v1/collections").status()).isEqualTo(401);
      // Somebody can manage keys already, whatever the first one is for.
      HttpRequest first =
          other
              .request("POST", "/v1/keys", "{\"name\": \"shop\", \"role\": \"read\"}")
              .header("Authorization", "Bearer " + key)
              .build();
      assertThat(other.send(first).status()).isEqualTo(201);
    }
    Files.writeString(file, "short");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> TestNode.start(folder.resolve("data"), "access.admin-key-file=" + file),
        "access.admin-key-file: " + file,
        "5 characters");
    Files.writeString(file, "#".repeat(40) + "\n" + key);
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> TestNode.start(folder.resolve("data"), "access.admin-key-file=" + file),
        "no comments");
  }

  @Test
  void servesTheConsoleToAllAndItsDataToReaders() {
    String reader = create(admin, "viewer", "read", "seen");
    try (RemoteDatabase database = connect(admin)) {
      database.createCollection(spec("seen"));
      database.createCollection(spec("hidden"));
    }

    assertThat(node.get("/console").status()).isEqualTo(200);
    for (String name : List.of("seen", "hidden")) {
      String path = "/v1/collections/" + name;
      assertThat(
              List.of(
                  get(reader, path + "/writers"),
                  get(reader, path + "/recall"),
                  send(reader, "POST", path + "/sample", "{'size': 1}"),
                  send(reader, "POST", path + "/records/vectors", "{'field': 'v', 'ids': [1]}")))
          .extracting(Answer::status)
          .containsOnly(name.equals("seen") ? 200 : 403);
    }
  }

  @Test
  void refusesAKeyThatWasRevoked() {
    String writer = create(admin, "writer", "write", "*");
    try (VectorDatabase database = connect(writer)) {
      assertThat(database.collectionNames()).isEmpty();
      assertThat(send(admin, "DELETE", "/v1/keys/writer", "").status()).isEqualTo(200);
      assertRefused(ErrorCode.UNAUTHENTICATED, database::collectionNames, "does not know");
    }
  }

  private static CollectionSpec spec(String name) {
    return CollectionSpec.of(
        name,
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of()));
  }

  private RemoteDatabase connect(String key) {
    return RemoteDatabase.connect(ConnectionOptions.of(node.node().flightUri()).withApiKey(key));
  }

  private String create(String by, String name, String role, String collections) {
    String body =
        "{'name': '%s', 'role': '%s', 'collections': ['%s']}".formatted(name, role, collections);
    Answer answer = send(by, "POST", "/v1/keys", body);
    assertThat(answer.status()).as(answer.body()).isEqualTo(201);
    return answer.json().path("key").asText();
  }

  private Answer get(String key, String path) {
    return send(key, "GET", path, "");
  }

  private Answer send(String key, String method, String path, String body) {
    var request = node.request(method, path, body.replace('\'', '"'));
    return node.send(
        key.isEmpty() ? request.build() : request.header("Authorization", "Bearer " + key).build());
  }
}
