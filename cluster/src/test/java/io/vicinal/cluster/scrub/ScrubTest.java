package io.vicinal.cluster.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.RecordId;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone node with a segment that only a snapshot has, and one of the present records. */
class ScrubTest {
  private final Path folder;
  private final ShardedDatabase database;
  private final ShardedCollection points;

  ScrubTest(@TempDir Path folder) {
    this.folder = folder;
    this.database = ShardedDatabase.open(folder, ShardedOptions.DEFAULT.withThreads(1, 1));
    this.points = database.createCollection(Points.spec(1));
    points.upsert(Points.points(0, 20));
    points.createSnapshot("before", Optional.empty());
    points.delete(LongStream.range(0, 20).mapToObj(RecordId::of).toList());
    points.upsert(Points.points(20, 50));
    points.flush();
    points.compact();
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void reportsEveryFileThatThePresentRecordsDoNotNeedAndKeepsThemOpen() throws IOException {
    List<Path> files = files("shard-0/(segment-1/.+|snapshot-.+|manifest-.+|log.json)");
    assertThat(files).hasSizeGreaterThan(5);
    for (Path file : files) {
      flip(file);
      assertThat(scrub().damage()).singleElement().asString().contains(file.toString());
      assertThat(database.status().damagedReplicas()).hasSize(1);
      assertThat(Points.all(points)).hasSize(30);

      flip(file);
      assertThat(scrub().damage()).isEmpty();
      assertThat(database.status().damagedReplicas()).isEmpty();
    }
  }

  @Test
  void closesTheOnlyCopyInTheBackgroundAndKeepsItsFiles() throws IOException {
    List<Path> segments = files("shard-0/segment-\\d+/.+");
    Path rows = files("shard-0/segment-[2-9]/rows.arrow").get(0);
    flip(rows);

    database.scrub().start(Duration.ofMillis(1), Long.MAX_VALUE);

    await().atMost(TestCluster.PATIENCE).until(() -> !database.status().unopened().isEmpty());
    assertThatThrownBy(() -> database.collection("points"))
        .hasMessageContainingAll(rows.toString(), "put it back from a copy");
    assertThat(segments).allMatch(Files::exists);
  }

  private ScrubPass scrub() {
    ScrubPass pass = database.scrub().run(Long.MAX_VALUE);
    assertThat(pass.unverified()).isEmpty();
    return pass;
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(each -> each.toString().replace('\\', '/').matches(".*/" + ending))
          .toList();
    }
  }

  private static void flip(Path file) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      long middle = open.length() / 2;
      open.seek(middle);
      int value = open.read();
      open.seek(middle);
      open.write(value ^ 1);
    }
  }
}
