package io.vicinal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.sun.net.httpserver.HttpServer;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.access.Role;
import io.vicinal.server.access.Caller;
import io.vicinal.server.access.Gate;
import io.vicinal.server.audit.ClientRequest;
import io.vicinal.server.metrics.NodeMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class WarmUpTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(WarmUp.class);
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @Test
  void takesTheLargestCollectionsUnlessTheNodeHasLittleData() {
    assertThat(WarmUpSearches.choose(Map.of("a", 40_000L, "b", 9_999L))).isEmpty();
    assertThat(WarmUpSearches.choose(Map.of("a", 1L, "b", 40_000L, "c", 2L, "d", 10_000L)))
        .containsExactly("b", "d", "c");
  }

  @Test
  void beginsAfterALoadUnseenAndSurvivesADropUntilTheNodeStops(@TempDir Path data)
      throws IOException {
    try (Node node = Node.start(TestNode.configuration(data, "search.warm-up=500ms"))) {
      fill(node, "points");
      awaitLogged("the warm-up ended after [1-9].*");
      assertThat(metrics(node))
          .contains("vicinal_distance_computations_total 0.0")
          .contains("vicinal_search_cache_misses_total 0.0")
          .doesNotContain("/search", "vicinal_collection_observed_recall{");
    }

    logged.clear();
    try (Node node = Node.of(TestNode.configuration(data, "search.warm-up=10h"))) {
      CompletableFuture<Void> start = CompletableFuture.runAsync(node::open);
      awaitLogged("warming up on .points.*");
      assertThat(start).isNotDone();
      try (RemoteDatabase database = connect(node)) {
        database.dropCollection("points");
        start.join();
        assertThat(database.collectionNames()).isEmpty();
      }
    }
    assertThat(logged).noneMatch(line -> line.contains("gives up"));
    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("warm-up")));
  }

  @ParameterizedTest
  @CsvSource({"1h, true, false, false", "1h, false, true, true", "0s, false, false, false"})
  void beginsBesideWritesButNotBesideSearchesNorWhenItIsOff(
      String limit, boolean searched, boolean written, boolean begins) {
    AtomicBoolean begun = new AtomicBoolean();
    try (WarmUp warmUp = new WarmUp(Duration.parse("PT" + limit))) {
      warmUp.start(
          new WarmUp.Host() {
            @Override
            public Map<String, Long> records() {
              return Map.of("points", 1_000_000L);
            }

            @Override
            public boolean isSearched(Duration within) {
              return searched;
            }

            @Override
            public boolean isWritten(Duration within) {
              return written;
            }

            @Override
            public WarmUp.Listeners listen(String key) {
              begun.set(true);
              throw new IllegalStateException("no port is free");
            }
          });
    }
    assertThat(begun.get()).isEqualTo(begins);
  }

  @Test
  void itsConnectionReadsAnswersWithALengthAndInChunks() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String kind = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            byte[] answer = new byte[10_000];
            exchange.sendResponseHeaders(
                kind.equals("refused") ? 404 : 200, kind.equals("chunks") ? 0 : answer.length);
            exchange.getResponseBody().write(answer);
          }
        });
    server.start();
    try (WarmUpConnection connection = new WarmUpConnection(server.getAddress())) {
      for (String kind : List.of("chunks", "whole", "chunks")) {
        connection.send(connection.encode("/", "key", kind.getBytes(UTF_8)));
      }
      byte[] refused = connection.encode("/", "key", "refused".getBytes(UTF_8));
      assertThatThrownBy(() -> connection.send(refused)).hasMessageContaining("HTTP/1.1 404");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void itsListenersTakeOnlyItsKeyAndOnlyForReading() {
    Gate gate =
        Gate.ofReader(
            "secret", NodeMetrics.create("0", Optional::empty, List::of).observeAccess(List::of));
    assertThat(identify(gate, "Bearer secret").may(Role.READ, "points")).isTrue();
    assertThat(identify(gate, "Bearer secret").may(Role.WRITE, "points")).isFalse();
    assertThatThrownBy(() -> identify(gate, null)).hasMessageContaining("no API key");
    assertThatThrownBy(() -> identify(gate, "Bearer other"))
        .hasMessageContaining("the node itself");
  }

  private void awaitLogged(String pattern) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> logged.stream().anyMatch(line -> line.matches(pattern)));
  }

  private static RemoteDatabase connect(Node node) {
    return RemoteDatabase.connect(ConnectionOptions.of(node.flightUri()));
  }

  private static void fill(Node node, String name) {
    VectorField field =
        new VectorField("v", 2, Metric.EUCLIDEAN, HnswParameters.of(2, 2, 10))
            .withRecallTarget(0.9);
    CollectionSchema schema = new CollectionSchema(IdType.INT64, List.of(field), List.of());
    try (RemoteDatabase database = connect(node)) {
      database
          .createCollection(new CollectionSpec(name, schema, 1))
          .upsert(
              IntStream.range(0, WarmUpSearches.LEAST_RECORDS)
                  .mapToObj(
                      id -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id, 1)))
                  .toList());
    }
  }

  private static Caller identify(Gate gate, @Nullable String authorization) {
    return gate.identify(
        new ClientRequest(ClientRequest.Kind.READ, "GET", "/", "1", () -> "", authorization));
  }

  private static String metrics(Node node) throws IOException {
    try (InputStream page = URI.create(node.restUri() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
  }
}
