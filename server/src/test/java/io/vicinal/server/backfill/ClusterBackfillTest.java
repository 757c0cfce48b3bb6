package io.vicinal.server.backfill;

import static io.vicinal.server.backfill.Films.eventually;
import static io.vicinal.server.backfill.Films.film;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backfills on three nodes, beside a writer. */
@Tag("slow") // Starts nodes four times, and waits for elections.
class ClusterBackfillTest {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int RECORDS = 3000;
  private static final int EDITS = 100;
  private static final Executor OWN_THREAD = task -> new Thread(task).start();

  private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
  private final String members =
      NAMES.stream()
          .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
          .collect(Collectors.joining(","));
  private final Path folder;

  ClusterBackfillTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    onEach(List.copyOf(nodes.keySet()), name -> node(name).close());
  }

  @Test
  void anotherNodeResumesAndNoWriteIsUndone() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model =
          Films.modelIn(endpoint.folder(folder.resolve("models/mock"), "'max_texts': 32"));
      onEach(NAMES, this::start);
      try (RemoteDatabase database = node("a").connect()) {
        Films films = new Films(node("a"), database, "films", model);
        eventually(() -> films.create("", RECORDS, id -> "film " + id));
        films.set("backfill", "manual").addField();
        String job = new Films(node("b"), database, "films", model).startJob(20);
        assertThat(films.startJob(20)).isEqualTo(job);
        eventually(() -> assertThat(films.open().estimateBackfill("w").rows()).isLessThan(RECORDS));

        node("b").close();
        eventually(() -> assertThat(films.runner().orElseThrow()).matches("job:[ac]-.*"));
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> edit(films), OWN_THREAD);
        eventually(() -> films.set("backfill-rate", "300"));
        start("b");
        writer.join();

        eventually(() -> assertThat(films.isComplete()).isTrue());
        films.assertFilled();
        assertThat(films.records())
            .hasSize(RECORDS - EDITS)
            .filteredOn(each -> String.valueOf(each.attributes().get("title")).startsWith("edit"))
            .hasSize(EDITS);
        List<String> sent = endpoint.inputs().stream().flatMap(List::stream).toList();
        assertThat(sent).hasSizeLessThanOrEqualTo(Set.copyOf(sent).size() * 105 / 100);
      }
    }
  }

  private static void edit(Films films) {
    for (int id = 0; id < RECORDS; id += RECORDS / EDITS) {
      List<Mutation> changes =
          List.of(
              new Mutation.Upsert(film(id, "edit " + id)),
              new Mutation.Delete(RecordId.of(id + 1L)));
      eventually(() -> films.open().write(changes));
    }
  }

  private TestNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void start(String name) {
    nodes.put(
        name,
        TestNode.start(
            folder.resolve(name),
            "cluster.node=" + name,
            "cluster.members=" + members,
            "embedding.models=" + folder.resolve("models")));
  }

  private static void onEach(List<String> names, Consumer<String> step) {
    names.stream()
        .map(name -> CompletableFuture.runAsync(() -> step.accept(name), OWN_THREAD))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
