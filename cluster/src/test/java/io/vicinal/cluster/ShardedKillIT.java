package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.testkit.KilledProcess;
import io.vicinal.testkit.Sample;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills real processes while their threads write, seal and merge. */
class ShardedKillIT {
  private static final int KILLS = Sample.of(2, 6);
  private static final int WRITERS = 4;
  private static final int SHARDS = 3;

  /** Each writer has ids of its own, and writes each of them again and again. */
  private static final int IDS = 50;

  private static final ShardedOptions OPTIONS =
      TestShardedOptions.withReplayLimits(
              ShardedOptions.DEFAULT.withGrowingLimits(100, 1L << 20),
              20_000,
              Duration.ofSeconds(5))
          .withThreads(1, 1);

  @Test
  @Tag("slow") // NodeProcessIT, and HostsIT or ChaosIT, kill nodes that write, too.
  void losesNoAcknowledgedWriteOfProcessesThatAreKilled(@TempDir Path path) {
    Map<Long, Long> acknowledged = new TreeMap<>();
    int lines = 0;
    for (int kill = 0; kill < KILLS; kill++) {
      // Later processes write larger numbers.
      lines += liveUntilKilled(path, (kill + 1) * 1_000_000L, 400 + 150 * kill, acknowledged);
      check(path, acknowledged, "kill " + kill);
    }
    assertThat(lines).isGreaterThan(KILLS * 400);
  }

  private static void check(Path path, Map<Long, Long> acknowledged, String where) {
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      ShardedCollection points = database.collection("points");
      Map<Long, Long> found = new TreeMap<>();
      Points.all(points).forEach((id, record) -> found.put(number(id), version(record)));
      acknowledged.forEach((id, version) ->
          assertThat(found.getOrDefault(id, -1L))
              .as("%s: version of %d", where, id)
              .isGreaterThanOrEqualTo(version));
      assertThat(points.statistics().records()).as(where).isEqualTo(found.size());
    }
  }

  private static int liveUntilKilled(
      Path path, long first, int lines, Map<Long, Long> acknowledged) {
    List<String> printed =
        KilledProcess.run(
            Writers.class, List.of(path.toString(), Long.toString(first)), lines, Duration.ZERO);
    for (String line : printed) {
      String[] words = line.split(" ", -1);
      acknowledged.merge(Long.valueOf(words[0]), Long.valueOf(words[1]), Math::max);
    }
    return printed.size();
  }

  private static long number(RecordId id) {
    return ((RecordId.Int64) id).value();
  }

  private static long version(VectorRecord record) {
    return (long) record.attributes().getOrDefault("n", -1L);
  }

  /** Writes until it is killed, and prints each record when it was acknowledged. */
  static final class Writers {
    private Writers() {}

    public static void main(String[] args) {
      // Who reads the output counts its lines: what is logged goes elsewhere.
      PrintStream output = System.out;
      System.setOut(System.err);
      ShardedDatabase database = ShardedDatabase.open(Path.of(args[0]), OPTIONS);
      ShardedCollection points =
          database.collectionNames().isEmpty()
              ? database.createCollection(Points.spec(SHARDS))
              : database.collection("points");
      long first = Long.parseLong(args[1]);
      for (int writer = 0; writer < WRITERS; writer++) {
        int number = writer;
        new Thread(() -> write(points, number, first, output), "writer-" + writer).start();
      }
      new Thread(
              () -> {
                while (true) {
                  points.flush();
                }
              },
              "flusher")
          .start();
    }

    private static void write(
        ShardedCollection points, int writer, long first, PrintStream output) {
      for (long version = first; ; version++) {
        List<VectorRecord> records = new ArrayList<>();
        for (int i = 0; i < 1 + version % 7; i++) {
          records.add(Points.point((long) writer * IDS + (version + i) % IDS, version));
        }
        points.upsert(records);
        StringBuilder lines = new StringBuilder();
        for (VectorRecord record : records) {
          lines.append(number(record.id()) + " " + version + "\n");
        }
        output.print(lines);
      }
    }
  }
}
