package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * What {@code bin/torture upgrade} runs: three processes of an older build are replaced one by one
 * while clients use them. In the end everything must be as {@link Remains} says.
 */
final class UpgradeTrial {
  private static final List<Integer> NODES = List.of(0, 1, 2);
  private static final TrialPlan PLAN = TrialPlan.chaos(NODES.size(), List.of(), Duration.ZERO);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String THIS_BUILD = System.getProperty("java.class.path");

  /** How many writes each node acknowledges, one after the other, in each mixture of builds. */
  private static final int WRITES = 20;

  private final String olderBuild;
  private final PrintStream output;
  private final long seed = Seed.ofRun().value();
  private final Progress progress = new Progress(PLAN);
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private int olderVersion;

  private UpgradeTrial(String olderBuild, PrintStream output) {
    this.olderBuild = olderBuild;
    this.output = output;
  }

  /** Takes the class path of the older build, and an empty directory. */
  public static void main(String[] arguments) {
    UpgradeTrial trial = new UpgradeTrial(arguments[0], System.out);
    // What clients log would hide what is found.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    try {
      trial.run(Path.of(arguments[1]));
      trial.output.println(trial.summary() + ": nothing lost");
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      trial.output.println(trial.summary() + ": FAILED, as said above");
      System.exit(1);
    }
  }

  private void run(Path folder) throws IOException, InterruptedException {
    // Transactions of one shard: format version 8 has no others.
    try (Cluster cluster = Cluster.start(PLAN, folder, member -> member.install(olderBuild));
        Clients clients = new Clients(cluster, PLAN, 1, seed, progress, problems)) {
      List<ProcessMember> members = cluster.processes();
      ProcessMember first = members.get(0);
      awaitWrites();
      replace(first, THIS_BUILD, cluster, clients);
      olderVersion = agreed(first);
      replace(first, olderBuild, cluster, clients);
      replace(first, THIS_BUILD, cluster, clients);
      replace(members.get(1), THIS_BUILD, cluster, clients);
      assertThat(agreed(first)).as("the version beside an older node").isEqualTo(olderVersion);
      replace(members.get(2), THIS_BUILD, cluster, clients);
      for (ProcessMember member : members) {
        await("the version of " + member)
            .atMost(PATIENCE)
            .until(() -> agreed(member) == Feature.NEWEST_VERSION);
      }
      clients.stop();
      // What processes had in mind is gone then: nothing changes any more.
      for (ProcessMember member : members) {
        member.kill();
      }
      if (olderVersion < Feature.NEWEST_VERSION) {
        requireRefusal(first);
      }
      for (ProcessMember member : members) {
        member.start();
      }
      cluster.awaitReady();
      new Remains(clients).check(cluster.members());
      dropColumn(cluster.members());
    }
    assertThat(problems.stream().distinct()).as("what clients were told").isEmpty();
  }

  /** What the older build wrote can lose a column, on every node. */
  private static void dropColumn(List<Member> members) {
    String name = Clients.COLLECTION.name();
    String column = Clients.COLLECTION.schema().attributes().get(0).name();
    List<VectorRecord> expected;
    try (VectorDatabase database = members.get(0).connectPatiently()) {
      expected =
          records(database.collection(name)).stream()
              .map(record -> record.withAttributes(Map.of()))
              .toList();
      VectorCollection altered =
          database.updateSchema(name, List.of(new SchemaChange.Drop(column)));
      altered.upsert(expected.subList(0, expected.size() / 2));
      altered.flush();
    }
    for (Member member : members) {
      try (VectorDatabase database = member.connectPatiently()) {
        assertThat(records(database.collection(name)))
            .as("records of " + member)
            .isNotEmpty()
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  private static List<VectorRecord> records(VectorCollection collection) {
    collection.awaitLatest();
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private void replace(ProcessMember member, String build, Cluster cluster, Clients clients)
      throws IOException, InterruptedException {
    output.println(
        member + " gets " + (build.equals(THIS_BUILD) ? "this" : "the older") + " build");
    clients.beginRound();
    member.stop();
    member.install(build);
    member.start();
    cluster.awaitReady();
    awaitWrites();
  }

  private void requireRefusal(ProcessMember member) throws IOException, InterruptedException {
    member.install(olderBuild);
    member.start();
    assertThat(member.awaitRefusal())
        .as("why the older build ends")
        .containsPattern("format version .*; upgrade");
    member.install(THIS_BUILD);
  }

  private void awaitWrites() throws InterruptedException {
    for (int i = 0; i < WRITES; i++) {
      assertThat(progress.awaitWrites(NODES, System.nanoTime(), PATIENCE))
          .as("nodes that take no writes")
          .isEmpty();
    }
  }

  private static int agreed(ProcessMember member) throws IOException {
    return Objects.requireNonNull(member.get("/v1/cluster", ClusterResponse.class).versions())
        .agreed();
  }

  private String summary() {
    return "3 nodes from format version %s to %d, %s, seed %d"
        .formatted(
            olderVersion == 0 ? "unknown" : olderVersion, Feature.NEWEST_VERSION, progress, seed);
  }
}
