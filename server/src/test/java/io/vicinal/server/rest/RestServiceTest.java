package io.vicinal.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.health.NodeHealth;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.server.access.Caller;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.health.Readiness;
import io.vicinal.server.logging.AccessLog;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.server.text.DocumentModels;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Before a node is ready, and while it stops. */
class RestServiceTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private final Readiness readiness = new Readiness();
  private final AtomicBoolean logsReady = new AtomicBoolean(true);
  private final CountDownLatch asked = new CountDownLatch(1);
  private final CountDownLatch goOn = new CountDownLatch(1);
  private final RestService service =
      RestService.start(
          new NodeConfiguration.Rest("127.0.0.1", 0, 1024, 10),
          Optional.empty(),
          new Served(
              request -> Caller.anybody(),
              caller -> database(),
              RestServiceTest::noBackups,
              RestServiceTest::noKeys,
              level -> new ClusterResponse(null, List.of(), List.of()),
              RestServiceTest::noCluster,
              () -> 1,
              new Admission(MemoryBudget.shared()),
              DocumentModels.NONE,
              name -> Optional.empty(),
              () -> {
                throw new AssertionError("no backfill is expected");
              },
              () -> {
                throw new AssertionError("no backfill is expected");
              }),
          readiness,
          NodeMetrics.create("0", Optional::empty, List::of),
          AccessLog.CLIENTS);

  @AfterEach
  void close() {
    goOn.countDown();
    service.close();
  }

  @Test
  void isToldApartFromTheFlightPortByTheClient() {
    assertThatThrownBy(
            () -> {
              try (RemoteDatabase remote =
                  RemoteDatabase.connect("grpc://127.0.0.1:" + service.port())) {
                remote.collectionNames();
              }
            })
        .hasMessageContainingAll("REST port", "this is not the Flight port");
  }

  @Test
  void saysWhyItIsNotReady() throws Exception {
    assertThat(get("/livez").statusCode()).isEqualTo(200);
    assertThat(get("/metrics").statusCode()).isEqualTo(200);
    assertThat(get("/readyz").body())
        .isEqualTo("not ready: the collections are still being opened\n");

    HttpResponse<String> early = get("/v1/collections");
    assertThat(early.statusCode()).isEqualTo(503);
    assertThat(early.headers().firstValue("Retry-After")).contains("1");
    assertThat(early.body()).contains("\"UNAVAILABLE\"").contains("the node is starting");

    NodeHealth leaderless =
        new NodeHealth(Optional.empty(), Optional.empty(), Optional.of("a Raft log has no leader"));
    readiness.recovered(() -> logsReady.get() ? NodeHealth.SOUND : leaderless);
    assertThat(get("/readyz").body()).isEqualTo("not ready: Arrow Flight does not listen yet\n");
    readiness.serving();
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
    assertThat(get("/readyz?strict").body()).contains("not ready: a replica");
    readiness.requireStrictly(() -> true);
    assertThat(get("/readyz?strict").statusCode()).isEqualTo(200);
    readiness.requireOpened(() -> List.of("closed-on-all-nodes"));
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
    assertThat(get("/readyz?strict").statusCode()).isEqualTo(503);
    readiness.requireOpened(List::of);
    logsReady.set(false);
    assertThat(get("/readyz?verbose").body())
        .contains("[+] recovery\n[+] disk\n[+] peers\n[-] logs: a Raft log has no leader");
    assertThat(get("/readyz").statusCode()).isEqualTo(503);
  }

  @Test
  void finishesWhatRunsAndRefusesWhatComesLater() throws Exception {
    readiness.recovered(() -> NodeHealth.SOUND);
    CompletableFuture<HttpResponse<String>> running =
        http.sendAsync(request("/v1/collections"), BodyHandlers.ofString());
    asked.await();

    service.refuseRequests();

    assertThat(get("/v1/collections").body()).contains("the node is stopping");
    assertThat(get("/livez").statusCode()).isEqualTo(200);
    assertThat(service.awaitRequests(Duration.ZERO)).isFalse();
    goOn.countDown();
    assertThat(service.awaitRequests(Duration.ofMinutes(1))).isTrue();
    assertThat(running.join().statusCode()).isEqualTo(500);
    assertThat(running.join().body())
        .contains("internal error; the node's log has it as")
        .doesNotContain("on purpose");
  }

  private static ClusterAdmin noCluster() {
    throw new IllegalStateException("no cluster");
  }

  private static ApiKeys noKeys() {
    throw new VicinalException(ErrorCode.INVALID_ARGUMENT, "there are none");
  }

  private static BackupService noBackups() {
    throw new VicinalException(ErrorCode.INVALID_ARGUMENT, "there are none");
  }

  private VectorDatabase database() {
    readiness.requireRecovered();
    asked.countDown();
    try {
      goOn.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new IllegalStateException("on purpose");
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return http.send(request(path), BodyHandlers.ofString());
  }

  private HttpRequest request(String path) {
    return HttpRequest.newBuilder(URI.create(service.uri() + path)).build();
  }
}
