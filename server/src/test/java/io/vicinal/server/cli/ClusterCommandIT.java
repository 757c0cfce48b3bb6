package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change a cluster, and with them their routes, on nodes in this process. */
class ClusterCommandIT {
  private final Path folder;
  private final List<String> members = new ArrayList<>();
  private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();

  ClusterCommandIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    together(List.copyOf(nodes.keySet()), name -> node(name).close());
  }

  @Test
  void aNodeThatComesTakesItsPartAndOneThatGoesGivesUpItsOwn() {
    choosePorts("a", "b", "c");
    together(List.of("a", "b", "c"), this::start);
    done("collections create books --vector=v:1:dot --shards=2");
    assertThat(
            node("a")
                .post(
                    "/v1/collections/books/records",
                    "{'records': [{'id': 7, 'vectors': {'v': [1]}}]}")
                .status())
        .isEqualTo(200);
    refusesWhatCannotBe();

    // A wrong address is taken back.
    assertThat(json("cluster add d=127.0.0.1:1").path("name").asText()).isEqualTo("d");
    refused("cluster add e=127.0.0.1:2", "node 'd' was added and has not started");
    done("cluster remove d");
    choosePorts("d");
    done("cluster add " + members.get(3));
    start("d");
    assertThat(done("cluster balance --wait")).contains("shard moves started: 1");
    assertThat(json("cluster balance")).hasToString("{\"shards\":0}");
    assertThat(json("cluster status").findValuesAsText("zone"))
        .containsExactly("rack-a", "rack-b", "rack-c", "rack-d");

    refused("cluster remove a", "node 'a' has shards; drain it before");
    assertThat(json("cluster move books 1 --to d").path("to").asText()).isEqualTo("d");
    assertThat(done("cluster replicas books 4 --wait")).contains("added or removed: 1");
    assertThat(json("cluster status").path("shards"))
        .hasSize(2)
        .allMatch(shard -> shard.path("nodes").size() == 4);
    assertThat(done("cluster drain a --wait")).contains("shard moves started: 2");
    assertThat(done("cluster status")).containsPattern("node a .* drained").doesNotContain("goes");
    refused("cluster move books 0 --to a", "node 'a' is drained");
    done("cluster undrain a");
    assertThat(done("cluster status")).doesNotContain("drained");
    done("cluster remove a");
    assertThat(done("cluster status")).doesNotContain("node a");
    refused("cluster add " + members.get(0), "there was a node 'a' before");
    await().atMost(Duration.ofMinutes(3)).until(() -> node("a").get("/readyz").status() == 503);
    assertThat(node("d").get("/v1/collections/books/records?id=7").json().path("records"))
        .hasSize(1);
  }

  private void refusesWhatCannotBe() {
    refused("cluster move books 0", "expected 'from', 'to', or both");
    refused("cluster move films 0 --to a", "no collection 'films'");
    refused("cluster move books 2 --to a", "expected 0..1");
    refused("cluster move books 0 --to a", "is on node 'a' already");
    refused("cluster move books 0 --to x", "no node 'x'; the nodes are [a, b, c]");
    refused("cluster move books 0 --from x", "is not on node 'x'");
    refused("cluster move books 0 --from a", "expected 3 nodes or more");
    refused("cluster drain a", "only the nodes [b, c] would be left");
    refused("cluster replicas books 2", "expected 3 or more");
    refused("cluster replicas books 4", "at most one on each of [a, b, c]");
    refused("cluster replicas films 3", "no collection 'films'");
    refused("cluster drain x", "no node 'x'");
    refused("cluster remove b", "cannot remove itself");
    refused("cluster add d", "expected NAME=HOST:PORT");
    refused("cluster add d=db4", "an address as in db4:8742");
    refused("cluster add d" + members.get(0), "expected a new name and a new address");
  }

  private void choosePorts(String... names) {
    for (String name : names) {
      members.add(name + "=127.0.0.1:" + TestPorts.reserve());
    }
  }

  private void start(String name) {
    nodes.put(
        name,
        TestNode.start(
            folder.resolve(name),
            "cluster.node=" + name,
            "cluster.zone=rack-" + name,
            "cluster.members=" + String.join(",", members)));
  }

  /** A thread for each: they wait for each other. */
  private static void together(List<String> names, Consumer<String> task) {
    names.stream()
        .map(name ->
            CompletableFuture.runAsync(() -> task.accept(name), run -> new Thread(run).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private TestNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private Outcome run(String command) {
    return Outcome.of((command + " --node=" + node("b").node().restUri()).split(" ", -1));
  }

  private String done(String command) {
    Outcome outcome = run(command);
    assertThat(outcome.code()).as(command + ": " + outcome.err()).isZero();
    return outcome.out();
  }

  private JsonNode json(String command) {
    return Json.readTree(done(command + " --json").getBytes(StandardCharsets.UTF_8), command);
  }

  private void refused(String command, String reason) {
    Outcome outcome = run(command);
    assertThat(outcome.err()).as(command).contains(reason);
    assertThat(outcome.code()).as(command).isNotZero();
  }
}
