package io.vicinal.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.examples.broker.KafkaBroker;
import io.vicinal.server.Node;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.testkit.NodeKeys;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.connect.converters.ByteArrayConverter;
import org.apache.kafka.connect.runtime.Connect;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** A broker and a node in this process, one of each for all its tests. */
public final class Platform implements AutoCloseable {
  /** Gives the platform to tests that ask for it. */
  public static final class Shared extends TypeBasedParameterResolver<Platform> {
    public Shared() {}

    @Override
    public Platform resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return shared(context, Kind.PLAIN);
    }
  }

  /** Gives them one whose node has TLS, asks for keys, and has collections of several shards. */
  public static final class Secured extends TypeBasedParameterResolver<Platform> {
    public Secured() {}

    @Override
    public Platform resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return shared(context, Kind.SECURED);
    }
  }

  private enum Kind {
    PLAIN,
    SECURED
  }

  private final Path directory;
  private final KafkaBroker broker;
  private final Admin admin;
  private final Producer<String, String> producer;
  private final AtomicInteger names = new AtomicInteger();
  private final NodeConfiguration.Tls tls;
  private final @Nullable NodeKeys keys;
  private final String uri;
  private final int shards;
  private Node node;
  private RemoteDatabase database;
  private @Nullable Connect<?> worker;

  private Platform(Path directory, Kind kind) {
    this.directory = directory;
    this.broker = KafkaBroker.start(directory.resolve("broker"), KafkaBroker.ANY_PORT);
    this.admin = Admin.create(client());
    this.producer = producer(Map.of("linger.ms", 0));
    if (kind == Kind.SECURED) {
      TestCertificate identity = TestCertificate.create(directory, "node");
      this.tls =
          new NodeConfiguration.Tls(
              Optional.of(identity.certificate()), Optional.of(identity.key()), Optional.empty());
      this.node = serve(0);
      this.keys = NodeKeys.introduce(node.restUri(), identity);
      this.uri = identity.flightUri(URI.create(node.flightUri()).getPort());
      this.shards = 3;
    } else {
      this.tls = NodeConfiguration.Tls.NONE;
      this.node = serve(0);
      this.keys = null;
      this.uri = node.flightUri();
      this.shards = 1;
    }
    this.database = connect();
  }

  private static Platform shared(ExtensionContext context, Kind kind) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(kind, Platform::start, Platform.class);
  }

  private static Platform start(Kind kind) {
    try {
      return new Platform(Files.createTempDirectory("vicinal-kafka"), kind);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One on the folders {@code broker} and {@code node} of a directory, which it deletes. */
  public static Platform on(Path directory) {
    return new Platform(directory, Kind.PLAIN);
  }

  /** A standalone worker of Kafka Connect in this process, which starts at the first call. */
  RestApi worker() {
    if (worker == null) {
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      worker =
          new ConnectStandalone()
              .startConnect(
                  Map.of(
                      "bootstrap.servers",
                      bootstrapServers(),
                      "listeners",
                      "http://127.0.0.1:0",
                      "plugin.discovery",
                      "service_load",
                      "offset.storage.file.filename",
                      directory.resolve("offsets").toString(),
                      "key.converter",
                      ByteArrayConverter.class.getName(),
                      "value.converter",
                      ByteArrayConverter.class.getName(),
                      "consumer.fetch.max.wait.ms",
                      "50"));
      Thread.currentThread().setContextClassLoader(loader);
    }
    return new RestApi(worker.rest().serverUrl());
  }

  /** The line of the node's metrics that counts the texts which it has embedded for writes. */
  public String embeddedTexts() throws IOException {
    try (InputStream body = URI.create(node.restUri() + "/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("vicinal_embedded_texts_total"))
          .findFirst()
          .orElseThrow();
    }
  }

  RestApi rest() {
    return new RestApi(URI.create(node.restUri()));
  }

  void setAlias(String alias, String collection) {
    rest().call("POST", "/v1/aliases", Map.of("alias", alias, "collection", collection));
  }

  /** A new topic, and a new collection of the same name. */
  public Books books(int partitions) {
    Books books = topic(partitions);
    books.createCollection();
    return books;
  }

  /** A new topic and a new collection of that name. */
  public Books books(String name, int partitions, CollectionSchema schema) {
    Books books = new Books(this, name);
    books.createTopic(partitions);
    database.createCollection(new CollectionSpec(name, schema, shards));
    return books;
  }

  /** A new topic alone. */
  public Books topic(int partitions) {
    Books books = new Books(this, "books" + names.incrementAndGet());
    books.createTopic(partitions);
    return books;
  }

  /** Those of former tests would make each restart of the node slower. */
  public void dropCollections() {
    database.collectionNames().forEach(database::dropCollection);
  }

  public String bootstrapServers() {
    return broker.bootstrapServers();
  }

  public String uri() {
    return uri;
  }

  public NodeKeys keys() {
    return Objects.requireNonNull(keys, "the platform is not secured");
  }

  int shards() {
    return shards;
  }

  /** The properties of a client of the broker. */
  public Map<String, Object> client() {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrapServers(), "retry.backoff.ms", 20));
  }

  /** A new producer, with more properties. */
  public Producer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> properties = client();
    properties.putAll(more);
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  Producer<String, String> producer() {
    return producer;
  }

  Admin admin() {
    return admin;
  }

  public RemoteDatabase database() {
    return database;
  }

  /** Stops the node, and starts it again where it was. */
  public void withoutNode(Runnable meanwhile) {
    database.close();
    node.close();
    try {
      meanwhile.run();
    } finally {
      node = serve(URI.create(uri).getPort());
      database = connect();
    }
  }

  private RemoteDatabase connect() {
    ConnectionOptions anonymous = ConnectionOptions.of(uri);
    return RemoteDatabase.connect(keys == null ? anonymous : anonymous.withApiKey(keys.admin()));
  }

  private Node serve(int port) {
    return Node.start(
        new NodeConfiguration(
            directory.resolve("node"),
            NodeConfiguration.Keys.NONE,
            NodeConfiguration.Access.BY_KEYS,
            tls,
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
            NodeConfiguration.Lake.NONE,
            CloudOptions.DEFAULTS,
            new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.INFO),
            new NodeConfiguration.Shutdown(Duration.ZERO, Duration.ofSeconds(10))));
  }

  @Override
  public void close() throws IOException {
    if (worker != null) {
      worker.stop();
    }
    database.close();
    node.close();
    producer.close();
    admin.close();
    broker.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
