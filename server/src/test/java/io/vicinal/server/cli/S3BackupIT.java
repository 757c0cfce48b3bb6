package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups to S3 and their jobs, from the command line. test_s3_backups.py has a real store. */
class S3BackupIT {
  private final Path folder;
  private final FakeS3 s3 = FakeS3.start();
  private final List<String> settings;
  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
  private final SplittableRandom random = Seed.ofRun().random();
  private final CompletableFuture<Integer> stall = new CompletableFuture<>();
  private final CompletableFuture<Integer> slowDeletion = new CompletableFuture<>();

  S3BackupIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.settings = s3.settings(folder.resolve("credentials"));
  }

  @AfterEach
  void stop() {
    stall.complete(0);
    slowDeletion.complete(0);
    together(
        nodes,
        node -> {
          node.close();
          return node;
        });
    s3.close();
  }

  @Test
  @Tag("slow") // It starts a cluster.
  void anyNodeContinuesTheBackupsAndJobsOfAnother() {
    List<String> names = List.of("a", "b", "c");
    String members =
        names.stream()
            .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
            .collect(Collectors.joining(","));
    List<TestNode> cluster =
        together(names, name -> start(name, "cluster.node=" + name, "cluster.members=" + members));
    TestNode a = cluster.get(0);
    TestNode b = cluster.get(1);
    create(a, "books", 600);

    s3.fail(request -> request.startsWith("PUT p/chunks") ? stall.join() : 0);
    String job = run(a, "backup cluster create monday --detach");
    await().atMost(Duration.ofMinutes(2)).until(() -> stall.getNumberOfDependents() > 0);
    assertThat(run(b, "jobs list")).contains(job, "running", "backing up books@monday");
    assertThat(error(b, "backup cluster create monday")).contains("job " + job + " is making");
    assertThat(run(b, "jobs cancel " + job)).contains("cancelled");
    assertThat(error(b, "jobs watch " + job)).contains("was cancelled");
    assertThat(run(b, "backup list")).isEmpty();
    s3.fail(request -> 0);

    run(b, "backup cluster create monday");
    List<String> first = chunks();
    assertThat(run(cluster.get(2), "backup cluster create --store=s3 --verify --keep-last=1"))
        .contains("Z is sound", "deleted monday");
    // Each replica has its own graphs, keys and descriptors. Only the two manifests may be new.
    assertThat(chunks()).filteredOn(key -> !first.contains(key)).hasSizeLessThanOrEqualTo(2);

    assertBackupsLeaveADeletionAlone(a, b);

    TestNode alone = start("alone");
    String name = run(alone, "backup cluster list").split(" ", 2)[0];
    run(alone, "backup cluster restore " + name);
    assertThat(records(alone, "books")).hasSize(600).isEqualTo(records(a, "books"));
    assertThat(error(alone, "backup cluster delete " + name)).contains("another cluster");
    run(alone, "backup claim s3");
    assertThat(error(a, "backup cluster create late")).contains("another cluster");
    run(alone, "backup cluster delete " + name);
  }

  private void assertBackupsLeaveADeletionAlone(TestNode deleting, TestNode other) {
    run(deleting, "backup cluster create old");
    AtomicBoolean first = new AtomicBoolean(true);
    s3.fail(request ->
        request.startsWith("DELETE p/backups") && first.getAndSet(false) ? slowDeletion.join() : 0);
    String job =
        deleting.ask("DELETE", "/v1/cluster/backups/old?wait=false", "").json().path("id").asText();
    await().atMost(Duration.ofMinutes(2)).until(() -> !first.get());

    assertThat(error(other, "backup cluster create old")).contains("job " + job + " is deleting");

    slowDeletion.complete(0);
    run(other, "jobs watch " + job);
  }

  @Test
  void resumesAfterAnOutageAndARestartAndRidesOutShortFaults() {
    TestNode node = start("data");
    create(node, "books", 600);
    create(node, "films", 5);
    run(node, "snapshot create books@own");
    run(node, "backup create books@own");
    AtomicBoolean away = new AtomicBoolean();
    s3.fail(request -> away.compareAndSet(false, request.contains("chunks/films")) ? 0 : 403);
    String job = run(node, "backup cluster create monday --detach");
    assertThat(error(node, "jobs watch " + job))
        .contains("s3://bucket/p/", "403 AccessDenied")
        .contains("from " + folder.resolve("credentials") + " (backups.s3.credentials-file)")
        .doesNotContain(FakeS3.SECRET);
    assertThat(node.get("/metrics").body())
        .contains("vicinal_jobs_total{kind=\"backup\",state=\"failed\"} 1");
    long before = s3.takeReceivedBytes();
    node.close();

    Set<String> seen = ConcurrentHashMap.newKeySet();
    s3.fail(request ->
        !seen.add(request) || !request.contains("films")
            ? 0
            : request.startsWith("GET") ? FakeS3.BROKEN_OFF : 503);
    node = start("data");
    assertThat(run(node, "jobs show " + job)).contains("failed", "STORAGE_FAILURE");
    // The part that the failed backup has left is about to go, and replaces no other.
    run(node, "backup prune books --keep-last=1");
    assertThat(run(node, "backup list")).contains("books@own", "books@monday");
    run(node, "backup cluster create monday");
    assertThat(s3.takeReceivedBytes()).isLessThan(before / 2);
    run(node, "backup restore films@monday --as=again");
    assertThat(records(node, "again")).hasSize(5).isEqualTo(records(node, "films"));
    assertThat(node.get("/metrics").body())
        .containsPattern("timestamp_seconds\\{scope=\"cluster\",store=\"s3\"} [1-9]");

    assertThat(node.get("/v1/jobs/none").status()).isEqualTo(404);
    assertThat(node.post("/v1/backups?wait=no", "{}").body()).contains("true or false");
    assertThat(error(node, "backup list --store=directory")).contains("'directory'", "[s3]");
    assertThat(error(node, "backup cluster create --keep-last=0")).contains("1 or more");

    s3.fail(request -> stall.join());
    String hanging = run(node, "backup cluster create tuesday --detach");
    await().atMost(Duration.ofMinutes(2)).until(() -> stall.getNumberOfDependents() > 0);
    assertThat(run(node, "jobs cancel " + hanging)).contains("cancelled");
  }

  @Test
  void refusesCredentialsInAddressesWithoutShowingThem() {
    for (String setting : List.of("uri=s3://", "endpoint=http://")) {
      Outcome outcome =
          Outcome.of("config", "print", "--set=backups.s3." + setting + "id:secret@127.0.0.1");
      assertThat(outcome.out() + outcome.err()).contains("not shown").doesNotContain("secret");
    }
  }

  private List<String> chunks() {
    return s3.keys().stream().filter(key -> key.startsWith("p/chunks/")).toList();
  }

  private TestNode start(String name, String... more) {
    TestNode node =
        TestNode.start(
            folder.resolve(name),
            Stream.concat(settings.stream(), Stream.of(more)).toArray(String[]::new));
    nodes.add(node);
    return node;
  }

  /** A thread for each: nodes wait for each other. */
  private static <T> List<TestNode> together(List<T> items, Function<T, TestNode> task) {
    Executor threads = run -> new Thread(run).start();
    List<CompletableFuture<TestNode>> running =
        items.stream()
            .map(item -> CompletableFuture.supplyAsync(() -> task.apply(item), threads))
            .toList();
    return running.stream().map(CompletableFuture::join).toList();
  }

  private void create(TestNode node, String name, int records) {
    run(node, "collections create " + name + " --vector=v:16:dot --shards=2");
    List<String> rows =
        IntStream.range(0, records)
            .mapToObj(id ->
                "{'id': "
                    + id
                    + ", 'vectors': {'v': "
                    + random.ints(16, 1, 99).boxed().toList()
                    + "}}")
            .toList();
    assertThat(
            node.post("/v1/collections/" + name + "/records", "{'records': " + rows + "}").status())
        .isEqualTo(200);
  }

  private static Set<JsonNode> records(TestNode node, String name) {
    Set<JsonNode> all = new HashSet<>();
    node.post("/v1/collections/" + name + "/scan", "{'limit': 1000}")
        .json()
        .path("records")
        .forEach(all::add);
    return all;
  }

  private static String run(TestNode node, String command) {
    Outcome outcome = outcome(node, command);
    assertThat(outcome.code()).as(command + ": " + outcome.err()).isZero();
    return outcome.out().strip();
  }

  private static String error(TestNode node, String command) {
    Outcome outcome = outcome(node, command);
    assertThat(outcome.code()).as(command).isNotZero();
    return outcome.err();
  }

  private static Outcome outcome(TestNode node, String command) {
    return Outcome.of((command + " --node=" + node.node().restUri()).split(" ", -1));
  }
}
