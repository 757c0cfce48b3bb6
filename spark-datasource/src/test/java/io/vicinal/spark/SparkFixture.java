package io.vicinal.spark;

import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.server.Node;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.ExplainMode;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A node and a Spark session whose catalog {@code vec} is that node. Started once for all tests of
 * a run, which use collections of their own.
 */
public final class SparkFixture implements AutoCloseable {
  private final Path directory;
  private final Node node;
  private final SparkSession session;

  private SparkFixture() {
    try {
      directory = Files.createTempDirectory("vicinal-spark-test");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node = Node.start(configuration(directory.resolve("data")));
    session =
        SparkSession.builder()
            .master("local[2]")
            .appName("vicinal tests")
            .config("spark.ui.enabled", "false")
            // As many applications have it. The trials in Python keep the default.
            .config("spark.serializer", "org.apache.spark.serializer.KryoSerializer")
            // The defaults of Spark 4. PySpark's tests have those of their release.
            .config("spark.sql.ansi.enabled", "true")
            .config("spark.sql.parquet.datetimeRebaseModeInWrite", "CORRECTED")
            .config("spark.sql.shuffle.partitions", "2")
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.driver.bindAddress", "127.0.0.1")
            .config("spark.sql.warehouse.dir", directory.resolve("warehouse").toString())
            .config("spark.sql.planChangeValidation", "true")
            // With a class loader each, driver and tasks compile the same code again and again.
            // PySpark's tests have Spark's defaults.
            .config("spark.sql.artifact.isolation.enabled", "false")
            .config("spark.sql.codegen.cache.maxEntries", "1000")
            // Spark describes every plan for its user interface, again after each stage.
            .config("spark.sql.ui.explainMode", "simple")
            .config("spark.sql.catalog.vec", VicinalCatalog.class.getName())
            .config("spark.sql.catalog.vec.uri", node.flightUri())
            .getOrCreate();
    Dialect.withL2Distance(session);
  }

  /** Of a node on free ports. */
  static NodeConfiguration configuration(Path data) {
    return configuration(data, 0);
  }

  static NodeConfiguration configuration(Path data, int flightPort) {
    return new NodeConfiguration(
        data,
        NodeConfiguration.Keys.NONE,
        NodeConfiguration.Access.BY_KEYS,
        NodeConfiguration.Tls.NONE,
        NodeConfiguration.Backups.NONE,
        new NodeConfiguration.Engine(
            Long.MAX_VALUE, OptionalLong.of(1 << 20), OptionalLong.of(1 << 20), OptionalLong.of(0)),
        new NodeConfiguration.Rest("127.0.0.1", 0, 1 << 20, 1000),
        new NodeConfiguration.Flight("127.0.0.1", flightPort),
        NodeConfiguration.Cluster.NONE,
        NodeConfiguration.Federation.NONE,
        NodeConfiguration.Lake.NONE,
        CloudOptions.DEFAULTS,
        new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.INFO),
        new NodeConfiguration.Shutdown(Duration.ZERO, Duration.ofSeconds(10)));
  }

  public SparkSession session() {
    return session;
  }

  /** Another session, for many plans over a few rows: compiling them would take longest. */
  SparkSession interpretingSession() {
    SparkSession other = Dialect.withL2Distance(session.newSession());
    other.conf().set("spark.sql.codegen.wholeStage", false);
    other.conf().set("spark.sql.codegen.factoryMode", "NO_CODEGEN");
    other.conf().set("spark.sql.adaptive.enabled", false);
    other.conf().set("spark.sql.planChangeValidation", false);
    return other;
  }

  String uri() {
    return node.flightUri();
  }

  MemoryBudget budget() {
    return node.budget();
  }

  /** The node's metrics, a line each. */
  List<String> metrics() throws IOException {
    try (InputStream body = URI.create(node.restUri() + "/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  void alias(String alias, String collection) {
    post(
        restUri() + "/v1/aliases",
        "{\"alias\": \"%s\", \"collection\": \"%s\"}".formatted(alias, collection));
  }

  String restUri() {
    return node.restUri();
  }

  /** Static, so that a task can call it. */
  static void split(String restUri, String collection, int shards) {
    post(
        restUri + "/v1/cluster/splits",
        "{\"collection\": \"%s\", \"shards\": %d}".formatted(collection, shards));
  }

  private static void post(String uri, String body) {
    try {
      URLConnection post = URI.create(uri).toURL().openConnection();
      post.setDoOutput(true);
      post.setRequestProperty("Content-Type", "application/json");
      post.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      post.getInputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the session one more catalog, under a name that no other test uses. */
  void catalog(String name, String uri, Map<String, String> options) {
    String setting = "spark.sql.catalog." + name;
    session.conf().set(setting, VicinalCatalog.class.getName());
    session.conf().set(setting + ".uri", uri);
    options.forEach((option, value) -> session.conf().set(setting + "." + option, value));
  }

  RemoteDatabase database() {
    return Connections.to(new ConnectionSettings(node.flightUri(), null, 30, 10));
  }

  Dataset<Row> sql(String text) {
    return session.sql(Dialect.statement(this, text));
  }

  List<Row> rows(String text) {
    return sql(text).collectAsList();
  }

  /** The physical plan of a query. */
  String plan(String text) {
    return plan(session.sql(text));
  }

  static String plan(Dataset<Row> query) {
    return query.queryExecution().explainString(ExplainMode.fromString("extended"));
  }

  @Override
  public void close() {
    session.stop();
    node.close();
  }

  /** Gives tests the fixture. */
  public static final class Extension implements ParameterResolver {
    private static final ExtensionContext.Namespace SPACE =
        ExtensionContext.Namespace.create(SparkFixture.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SparkFixture.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(SPACE)
          .computeIfAbsent(SparkFixture.class, type -> new SparkFixture(), SparkFixture.class);
    }
  }
}
