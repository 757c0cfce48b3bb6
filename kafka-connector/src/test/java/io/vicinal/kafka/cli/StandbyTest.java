package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Books.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.testkit.Minio;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node is lost with its disk under a reader, which goes on with the promoted standby. */
@ExtendWith(Platform.Shared.class)
class StandbyTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("embedding", 2, Metric.EUCLIDEAN)),
          List.of(new Attribute("title", ScalarType.STRING)));

  private final Path folder;
  private final Books books;
  private final Map<String, String> topic = new HashMap<>();
  private Map<String, String> store = Map.of();

  StandbyTest(Platform platform, @TempDir Path folder) {
    this.folder = folder;
    this.books = platform.topic(3);
  }

  @Test
  void thePromotedCollectionEndsEqualToTheTopic() throws IOException {
    store = Map.of("shared.location", "file:" + Files.createDirectory(folder.resolve("store")));
    loseAndPromote();
  }

  @Test
  @Tag("slow") // The test above differs only in its store.
  void theSameHoldsWithMinio() throws IOException {
    try (Minio minio = Minio.start(folder.resolve("store"))) {
      store = minio.sharingOptions(minio.address());
      loseAndPromote();
    }
  }

  private void loseAndPromote() throws IOException {
    String name = books.name();
    try (Node second = start("second");
        RemoteDatabase other = RemoteDatabase.connect(second.flightUri())) {
      Map<String, String> published = readAndLoseTheNode();
      publish(80, 140, "unread");
      VectorCollection standby = other.attachCollection(name, "shared:" + name);
      assertThat(titles(standby)).isEqualTo(published);
      assertThatThrownBy(() -> standby.delete(List.of(RecordId.of("1"))))
          .hasMessageContaining("promote the collection");

      assertThat(post(second.restUri() + "/v1/collections/" + name + "/promote")).isEqualTo(201);

      try (var reader = RunningCommand.on(books, "--uri=" + second.flightUri(), "--until-end")) {
        assertThat(reader.status()).as(reader.err()).isZero();
      }
      assertThat(titles(other.collection(name))).isEqualTo(topic);
    }
  }

  /** Returns the titles that the last version has. */
  private Map<String, String> readAndLoseTheNode() {
    CollectionSchema shared =
        SchemaChange.applyAll(
            SCHEMA, List.of(new SchemaChange.SetProperty("vicinal.shared", Optional.of("true"))));
    try (Node first = start("first");
        RemoteDatabase database = RemoteDatabase.connect(first.flightUri())) {
      var collection = database.createCollection(new CollectionSpec(books.name(), shared, 2));
      try (var reader = RunningCommand.on(books, "--uri=" + first.flightUri())) {
        publish(0, 60, "published");
        eventually().until(() -> titles(collection).equals(topic));
        collection.leaseVersion(1);
        Map<String, String> published = new HashMap<>(topic);
        publish(30, 90, "lost");
        eventually().until(() -> titles(collection).equals(topic));
        assertThat(reader.hasEnded()).as(reader.err()).isFalse();
        return published;
      }
    }
  }

  private Node start(String name) {
    Map<String, String> options = new HashMap<>(store);
    options.putAll(
        Map.of(
            "data.directory", "" + folder.resolve(name),
            "rest.port", "0",
            "flight.port", "0",
            "search.warm-up", "0s",
            "shared.version-interval", "24h"));
    List<Setting> settings = new ArrayList<>();
    options.forEach((key, value) -> settings.add(new Setting(key, value, "the test")));
    return Node.start(NodeConfiguration.of(Settings.of(settings)));
  }

  /** Deletes a fifth of the keys, which differs from call to call. */
  private void publish(int from, int to, String title) {
    for (int key = from; key < to; key++) {
      boolean isDeleted = (key + title.length()) % 5 == 0;
      books.publish(key % 3, "" + key, isDeleted ? null : Books.json(title));
      topic.compute("" + key, (any, former) -> isDeleted ? null : title);
    }
  }

  private static Map<String, String> titles(VectorCollection collection) {
    Map<String, String> titles = new HashMap<>();
    try (RecordCursor records = collection.scan(ScanRequest.ALL)) {
      records.forEachRemaining(each ->
          titles.put(((RecordId.Text) each.id()).value(), "" + each.attributes().get("title")));
    }
    return titles;
  }

  private static int post(String uri) throws IOException {
    HttpURLConnection request = (HttpURLConnection) URI.create(uri).toURL().openConnection();
    request.setRequestMethod("POST");
    return request.getResponseCode();
  }
}
