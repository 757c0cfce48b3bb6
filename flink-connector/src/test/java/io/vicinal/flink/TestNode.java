package io.vicinal.flink;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.Node;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.testkit.NodeKeys;
import io.vicinal.testkit.TestCertificate;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A node in this process, on a directory; it can stop and start again on the same port. */
public final class TestNode implements AutoCloseable {
  private final Path directory;
  private final Optional<TestCertificate> identity;
  private final Map<String, String> extras;
  private Optional<String> key = Optional.empty();
  private Node node;
  private RemoteDatabase database;

  private TestNode(Path directory, Optional<TestCertificate> identity) {
    this(directory, identity, Map.of());
  }

  private TestNode(Path directory, Optional<TestCertificate> identity, Map<String, String> extras) {
    this.extras = extras;
    this.directory = directory;
    this.identity = identity;
    this.node = serve(TestPorts.reserve());
    this.database = connect();
  }

  public static TestNode start(Path directory) {
    return new TestNode(directory, Optional.empty());
  }

  /** One with a store for shared collections, which publishes versions only on request. */
  static TestNode sharing(Path directory, Path store) {
    return start(
        directory, Map.of("shared.location", "file:" + store, "shared.version-interval", "24h"));
  }

  /** One with some settings. */
  public static TestNode start(Path directory, Map<String, String> settings) {
    return new TestNode(directory, Optional.empty(), settings);
  }

  void promote(String collection) throws IOException, InterruptedException {
    call("POST", "/v1/collections/" + collection + "/promote", "");
  }

  /** One whose certificate, which its address names, is in the folder beside its data. */
  public static TestNode withTls(Path folder) {
    return new TestNode(
        folder.resolve("node"), Optional.of(TestCertificate.create(folder, "node")));
  }

  public String uri() {
    return identity.map(own -> own.flightUri(port())).orElse(node.flightUri());
  }

  /** Gives the node its first key, which {@link #database} has from now on. */
  public NodeKeys askForKeys() {
    NodeKeys keys =
        identity
            .map(own -> NodeKeys.introduce(node.restUri(), own))
            .orElseGet(() -> NodeKeys.introduce(node.restUri()));
    key = Optional.of(keys.admin());
    database.close();
    database = connect();
    return keys;
  }

  /** A client of the node, until it restarts. */
  public RemoteDatabase database() {
    return database;
  }

  public RemoteCollection create(CollectionSpec spec) {
    return database.createCollection(spec);
  }

  public RemoteCollection collection(String name) {
    return database.collection(name);
  }

  public boolean exists(String name) {
    return database.collectionNames().contains(name);
  }

  public void setAlias(String alias, String collection) throws IOException, InterruptedException {
    String body = "{\"alias\": \"%s\", \"collection\": \"%s\"}".formatted(alias, collection);
    call("POST", "/v1/aliases", body);
  }

  /** Deletes a writer, as an admin does. */
  public void deleteWriter(String collection, String writer)
      throws IOException, InterruptedException {
    call("DELETE", "/v1/collections/" + collection + "/writers?writer=" + writer, "");
  }

  /** The line of the node's metrics that counts the texts which it has embedded for writes. */
  public String embeddedTexts() throws IOException, InterruptedException {
    return call("GET", "/metrics", "")
        .lines()
        .filter(line -> line.startsWith("vicinal_embedded_texts_total"))
        .findFirst()
        .orElseThrow();
  }

  private String call(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.restUri() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException("Cannot " + method + " " + path + ": " + response.body());
    }
    return response.body();
  }

  /** Every record of a collection by the text of its id. */
  public Map<String, VectorRecord> records(String name) {
    return records(collection(name));
  }

  static Map<String, VectorRecord> records(VectorCollection collection) {
    Map<String, VectorRecord> records = new TreeMap<>();
    try (var cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record -> records.put(record.id().toString(), record));
    }
    return records;
  }

  /** The staged parts of all collections. */
  public long stagedParts() {
    return stagedParts(node.restUri());
  }

  /** As {@link #stagedParts()}, by the metrics of any node. */
  public static long stagedParts(String restUri) {
    try (InputStream metrics = URI.create(restUri + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("vicinal_collection_staged_parts{"))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops serving, closes the files, and starts again where it was. */
  public void restart(Runnable meanwhile) {
    int port = port();
    close();
    meanwhile.run();
    node = serve(port);
    database = connect();
  }

  private int port() {
    return URI.create(node.flightUri()).getPort();
  }

  private RemoteDatabase connect() {
    ConnectionOptions anonymous = ConnectionOptions.of(uri());
    return RemoteDatabase.connect(key.map(anonymous::withApiKey).orElse(anonymous));
  }

  /** Directories beside the node's own may be attached. */
  private NodeConfiguration.Lake lake() {
    NodeConfiguration.Lake none = NodeConfiguration.Lake.NONE;
    return new NodeConfiguration.Lake(
        List.of(LakeLocation.parse("file:" + directory.toAbsolutePath().getParent()).orElseThrow()),
        none.pollInterval(),
        none.cacheDirectory(),
        16 << 20,
        none.s3(),
        none.timeout());
  }

  private Node serve(int port) {
    if (!extras.isEmpty()) {
      Map<String, String> options = new TreeMap<>(extras);
      options.put("data.directory", "" + directory);
      options.put("rest.port", "0");
      options.put("flight.port", "" + port);
      options.put("search.warm-up", "0s");
      List<Setting> settings = new ArrayList<>();
      options.forEach((key, value) -> settings.add(new Setting(key, value, "the test")));
      return Node.start(NodeConfiguration.of(Settings.of(settings)));
    }
    return Node.start(
        new NodeConfiguration(
            directory,
            NodeConfiguration.Keys.NONE,
            NodeConfiguration.Access.BY_KEYS,
            identity
                .map(own ->
                    new NodeConfiguration.Tls(
                        Optional.of(own.certificate()), Optional.of(own.key()), Optional.empty()))
                .orElse(NodeConfiguration.Tls.NONE),
            NodeConfiguration.Backups.NONE,
            new NodeConfiguration.Engine(
                Long.MAX_VALUE,
                OptionalLong.of(1 << 20),
                OptionalLong.of(1 << 20),
                OptionalLong.of(0)),
            new NodeConfiguration.Rest("127.0.0.1", 0, 1 << 20, 1000),
            new NodeConfiguration.Flight("127.0.0.1", port),
            NodeConfiguration.Cluster.NONE,
            NodeConfiguration.Federation.NONE,
            lake(),
            CloudOptions.DEFAULTS,
            new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.INFO),
            new NodeConfiguration.Shutdown(Duration.ZERO, Duration.ofSeconds(10))));
  }

  @Override
  public void close() {
    database.close();
    node.close();
  }
}
