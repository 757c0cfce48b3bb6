package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Mutation;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.Erasure;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erases records from nodes in this process, and searches all bytes that they have written. */
class PurgeCommandTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final Pattern RUNBOOK =
      Pattern.compile("## An erasure request.*?```bash\n(.*?)```", Pattern.DOTALL);

  private final Path folder;
  private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
  private List<String> members = List.of();

  PurgeCommandTest(@TempDir Path folder) throws IOException {
    Files.createDirectory(folder.resolve("backups"));
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    together(List.copyOf(nodes.keySet()), name -> node(name).close());
  }

  @Test
  void theRunbookErasesARecordFromANodeAndItsBackups() throws Exception {
    start("a");
    Set<VectorRecord> kept = fill();
    done("snapshot create books@monday");
    done("backup create books@monday");
    assertThat(Erasure.tracesIn(folder.resolve("a"))).containsOnlyKeys(Erasure.ALL);
    assertThat(Erasure.tracesIn(folder.resolve("backups"))).containsOnlyKeys(Erasure.ALL);

    List<String> printed = runRunbook();

    assertThat(printed.get(1))
        .contains("snapshot books@monday", "backup books@monday in store directory");
    assertThat(Erasure.tracesIn(folder)).containsOnlyKeys("replaced text", "dropped column");
    kept.remove(Erasure.DELETED);
    assertThat(records("a")).isEqualTo(kept);
    done("backup restore books@erased --as copy");
    try (RemoteDatabase database = node("a").connect()) {
      assertThat(Erasure.scan(database.collection("copy"))).isEqualTo(kept);
    }
    assertThat(Files.readString(folder.resolve("audit/a/deletions.jsonl")))
        .contains("\"outcome\":\"started\"", "{\"collection\":\"books\"},\"count\":1")
        .doesNotContain("ann");
    assertThat(Files.getPosixFilePermissions(folder.resolve("a")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void namesWhatAFailedLoadHasLeftUntilItIsDropped() {
    start("a");
    done("collections create books --vector v:1:dot");
    done("collections create films --vector v:1:dot");
    String staged;
    try (RemoteDatabase database = node("a").connect()) {
      staged =
          database.stageCollection(database.collection("books").spec(), Duration.ofDays(1)).name();
    }

    assertThat(done("collections purge books")).contains("staged collection " + staged);
    assertThat(done("collections purge films")).doesNotContain("staged");
    done("collections drop " + staged + " --yes");
    assertThat(done("collections purge books")).doesNotContain("staged");
  }

  @Test
  void takesAliasesNamesOrphanedBackupsAndRefusesWhatHasNoFiles() throws IOException {
    Set<PosixFilePermission> shared = PosixFilePermissions.fromString("rwxr-x---");
    Files.setPosixFilePermissions(Files.createDirectory(folder.resolve("a")), shared);
    Path store = folder.resolve("backups");
    start("a");
    done("collections create old --vector v:1:dot");
    done("snapshot create old@monday");
    done("backup create old@monday");
    done("collections rename old books");
    done("alias set live books");

    assertThat(done("collections purge live"))
        .contains("purged books", "orphaned backup old@monday");
    done("collections create old --vector other:1:dot");
    done("snapshot create old@tuesday");
    done("backup create old@tuesday");
    Files.createDirectories(store.resolve("collections/books/interrupted"));
    assertThat(done("collections purge live"))
        .contains("similar backup old@monday", "unfinished backup books in store directory")
        .doesNotContain("tuesday");
    assertThat(done("collections compact live")).contains("merges: 0");
    for (String command : List.of("collections purge ", "collections compact ")) {
      assertThat(run(command + "films").err()).contains("no collection 'films'");
      assertThat(run(command + "books@monday").err()).contains("snapshot");
    }
    assertThat(Files.getPosixFilePermissions(folder.resolve("a"))).isEqualTo(shared);
  }

  @Test
  @Tag("slow") // Starts a cluster.
  void purgesEveryReplicaAndANewBackupHasNoTrace() {
    startCluster();
    fill();
    Set<VectorRecord> live = erase();

    assertThat(done("collections purge books")).isEqualToIgnoringWhitespace("purged books");

    done("backup cluster create after");
    assertThat(Erasure.tracesIn(folder)).isEmpty();
    together(NODES, name -> node(name).close());
    together(NODES, this::start);
    assertIntact(live);
  }

  @Test
  @Tag("slow") // Starts a cluster.
  void namesANodeThatIsDownWhichPurgesWhenItIsBack() {
    startCluster();
    fill();
    awaitTraces();
    node("c").close();
    nodes.remove("c");
    Set<VectorRecord> live = erase();

    assertThat(done("collections purge books")).contains("absent node c");

    assertThat(Erasure.tracesIn(folder.resolve("a"))).isEmpty();
    assertThat(Erasure.tracesIn(folder.resolve("b"))).isEmpty();
    assertThat(Erasure.tracesIn(folder.resolve("c"))).containsOnlyKeys(Erasure.ALL);
    start("c");
    awaitNoTrace();
    assertIntact(live);
  }

  @Test
  @Tag("slow") // Starts a cluster.
  void aClusterPurgesByItself() {
    startCluster();
    fill();
    Set<VectorRecord> live = erase();

    try (RemoteDatabase database = node("a").connect()) {
      database.updateSchema(
          "books", List.of(new SchemaChange.SetProperty(PurgeRules.PROPERTY, Optional.of("P1D"))));
    }

    awaitNoTrace();
    assertIntact(live);
  }

  /** The purge begins with the move, or when the new node has a copy of what is to go. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow") // Starts a cluster.
  void aPurgeDuringAMoveLeavesNoTraceOnANodeThatItDoesNotName(boolean isCopied) {
    startCluster();
    fill();
    Set<VectorRecord> live = erase();
    add("d");

    CompletableFuture<String> move = inBackground("cluster drain c --wait");
    awaitSoon(() -> !isCopied || !Erasure.tracesIn(folder.resolve("d")).isEmpty());
    Outcome purge = run("collections purge books");

    assertThat(purge.code()).as(purge.err()).isZero();
    assertErasedUnlessNamed(purge);
    move.join();
    assertErasedUnlessNamed(purge);
    awaitNoTrace();
    assertIntact(live);
  }

  @Test
  @Tag("slow") // Starts a cluster.
  void namesANodeThatHasNotDeletedAReplicaThatHasMoved() throws IOException {
    startCluster();
    fill();
    erase();
    Path shard;
    try (Stream<Path> paths = Files.walk(folder.resolve("c"), 2)) {
      shard = paths.filter(path -> path.endsWith("shard-0")).findAny().orElseThrow();
    }
    add("d");
    done("cluster drain c --wait");
    awaitSoon(() -> Files.notExists(shard));

    // As if the deletion were under way, or had failed.
    Files.writeString(Files.createDirectory(shard).resolve("rows.arrow"), "left");

    assertThat(done("collections purge books")).contains("absent node c");
  }

  /** The purge begins with the split, or when the new shards have a directory. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow") // Starts a cluster.
  void aPurgeDuringASplitLeavesNoTrace(boolean isPrepared) {
    startCluster();
    fill();
    Set<VectorRecord> live = erase();

    CompletableFuture<String> split = inBackground("cluster split books 4");
    awaitSoon(() -> !isPrepared || split.isDone() || hasNewShards());
    Outcome purge = run("collections purge books");

    assertThat(purge.code()).as(purge.err()).isZero();
    assertErasedUnlessNamed(purge);
    split.join();
    assertErasedUnlessNamed(purge);
    awaitNoTrace();
    assertIntact(live);
  }

  private CompletableFuture<String> inBackground(String command) {
    return CompletableFuture.supplyAsync(() -> done(command), run -> new Thread(run).start());
  }

  private boolean hasNewShards() throws IOException {
    try (Stream<Path> entries = Files.list(folder.resolve("a"))) {
      return entries.anyMatch(entry -> entry.getFileName().toString().startsWith("restored-"));
    }
  }

  private static void awaitSoon(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  private void assertErasedUnlessNamed(Outcome purge) {
    for (String name : nodes.keySet()) {
      if (!purge.out().contains("absent node " + name)) {
        assertThat(Erasure.tracesIn(folder.resolve(name))).as(purge.out()).isEmpty();
      }
    }
  }

  /** Returns what each command has printed. */
  private List<String> runRunbook() throws IOException, InterruptedException {
    Matcher block = RUNBOOK.matcher(Files.readString(Path.of("../docs/operations/runbooks.md")));
    assertThat(block.find()).isTrue();
    List<String> printed = new ArrayList<>();
    for (String line : block.group(1).replace("\\\n", "").split("\n", -1)) {
      String command = line.replaceFirst(" +#.*", "");
      if (command.startsWith("bin/vicinal ")) {
        printed.add(done(command.substring("bin/vicinal ".length())));
      } else if (!command.isEmpty()) {
        printed.add(shell(command.replace("http://localhost:8740", node("a").node().restUri())));
      }
    }
    return printed;
  }

  private static String shell(String command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("bash", "-c", command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(command + ": " + output).isZero();
    return output;
  }

  /** Half of the records come as staged batches, and are sealed. */
  private Set<VectorRecord> fill() {
    List<VectorRecord> records = Erasure.records(100);
    try (RemoteDatabase database = node("a").connect()) {
      RemoteCollection books =
          database.createCollection(new CollectionSpec("books", Erasure.SCHEMA, 2));
      books.commit(
          new TransactionId("loader", 1),
          records.stream().skip(50).<Mutation>map(Mutation.Upsert::new).toList());
      books.flush();
      books.upsert(records.subList(0, 50));
    }
    return new HashSet<>(records);
  }

  /** Returns the records that stay. */
  private Set<VectorRecord> erase() {
    try (RemoteDatabase database =
        RemoteDatabase.connect(ConnectionOptions.of(node("a").node().flightUri()))) {
      List<Mutation> changes =
          List.of(
              Mutation.Delete.at(Erasure.DELETED.id(), 2),
              new Mutation.Upsert(Erasure.REPLACEMENT));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> node("a").get("/readyz?strict").status() == 200);
      database.collection("books").write(changes);
      database.updateSchema("books", List.of(new SchemaChange.Drop("note")));
    }
    awaitTraces();
    Set<VectorRecord> live = records("a");
    assertThat(live).hasSize(102);
    return live;
  }

  private void awaitTraces() {
    for (String name : NODES) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(Erasure.tracesIn(folder.resolve(name))).containsOnlyKeys(Erasure.ALL));
    }
  }

  private void awaitNoTrace() {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(Erasure.tracesIn(folder)).isEmpty());
  }

  /** Every replica has those records, and still keeps a late write out. */
  private void assertIntact(Set<VectorRecord> live) {
    for (String name : NODES) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> node(name).get("/readyz?strict").status() == 200);
    }
    try (RemoteDatabase database = node("c").connect()) {
      assertThat(database.collection("books").upsert(List.of(Erasure.DELETED)).upserted()).isZero();
    }
    NODES.forEach(name -> assertThat(records(name)).as(name).isEqualTo(live));
  }

  private Set<VectorRecord> records(String name) {
    try (RemoteDatabase database = node(name).connect()) {
      RemoteCollection books = database.collection("books");
      books.awaitLatest();
      return Erasure.scan(books);
    }
  }

  private void startCluster() {
    members = NODES.stream().map(name -> name + "=127.0.0.1:" + TestPorts.reserve()).toList();
    together(NODES, this::start);
  }

  private void add(String name) {
    String member = name + "=127.0.0.1:" + TestPorts.reserve();
    done("cluster add " + member);
    members = Stream.concat(members.stream(), Stream.of(member)).toList();
    start(name);
  }

  private void start(String name) {
    List<String> settings =
        new ArrayList<>(List.of("audit.directory=" + folder.resolve("audit/" + name)));
    if (name.equals("a")) {
      settings.add("backups.directory=" + folder.resolve("backups"));
    }
    if (!members.isEmpty()) {
      settings.addAll(
          List.of("cluster.node=" + name, "cluster.members=" + String.join(",", members)));
    }
    nodes.put(name, TestNode.start(folder.resolve(name), settings.toArray(String[]::new)));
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
    return Outcome.of((command + " --node=" + node("a").node().restUri()).split(" ", -1));
  }

  private String done(String command) {
    Outcome outcome = run(command);
    assertThat(outcome.code()).as(command + ": " + outcome.err()).isZero();
    return outcome.out();
  }
}
