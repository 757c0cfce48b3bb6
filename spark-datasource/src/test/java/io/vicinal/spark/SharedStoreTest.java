package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.spark.write.StagingWriter;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Executors read a shared collection from its store, and find what the nodes would send. */
@ExtendWith(SparkFixture.Extension.class)
final class SharedStoreTest {
  private static final int MANY = StagingWriter.MOST_PLAIN_ROWS + 1000;

  private final SparkFixture spark;
  private final Path folder;
  private final Path store;
  private final String suffix = Long.toHexString(System.nanoTime());
  private final String nodes = "nodes" + suffix + ".books";
  private final String direct = "store" + suffix + ".books";
  private final List<Node> started = new ArrayList<>();

  SharedStoreTest(SparkFixture spark, @TempDir Path folder) throws IOException {
    this.spark = spark;
    this.folder = folder;
    this.store = Files.createDirectory(folder.resolve("my store"));
  }

  @AfterEach
  void stop() {
    started.forEach(Node::close);
  }

  @ParameterizedTest
  @ValueSource(strings = "ivf")
  @FullRunSource("hnsw")
  void scansAndJoinsSeeFreshRowsDeletesAndChangedColumns(String index) {
    create(index, Map.of());
    insert(0, 3000, "string(id), id");
    spark.sql("ALTER TABLE " + nodes + " RENAME COLUMN title TO name");
    spark.sql("ALTER TABLE " + nodes + " DROP COLUMN n");
    spark.sql("ALTER TABLE " + nodes + " ADD COLUMN n BIGINT");
    assertSameRows("SELECT * FROM %s");
    insert(2900, 3100, "'new', id");
    spark.sql("DELETE FROM " + direct + " WHERE id < 50");
    spark.sql("UPDATE " + direct + " SET name = NULL WHERE id % 100 = 0");

    assertThat(assertSameRows("SELECT * FROM %s")).hasSize(3050);
    assertThat(assertSameRows("SELECT name FROM %s WHERE n IS NULL AND name LIKE '7%%'"))
        .hasSize(109);
    Dialect.assume("4.2");
    String join =
        "SELECT /*+ %s(t) */ q.id, t.id, t.name, t.n FROM (SELECT id, %s AS v FROM range(20)) q"
            + " JOIN %s t EXACT NEAREST 5 BY DISTANCE vector_l2_distance(q.v, t.v)";
    List<Row> probed = spark.rows(join.formatted("KNN_PROBE", vector("id * 150.3"), direct));
    for (String hint : List.of("KNN_SEGMENTS", "KNN_PARTITIONED_SEGMENTS")) {
      Dataset<Row> joined = spark.sql(join.formatted(hint, vector("id * 150.3"), direct));
      assertThat(SparkFixture.plan(joined)).contains("segments of file:" + store);
      assertThat(joined.collectAsList()).hasSize(100).containsExactlyInAnyOrderElementsOf(probed);
    }
  }

  @Test
  void aPlannedScanNeedsNoNodeAndOnlyLargeJoinsLeaveTheNodes() {
    create("ivf", Map.of());
    insert(0, 3000, "string(id), id");
    String join =
        "SELECT t.id FROM (SELECT %s AS v FROM range(%d)) q JOIN %s t APPROX NEAREST 1 BY DISTANCE"
            + " vector_l2_distance(q.v, t.v)";
    if (Dialect.has("4.2")) {
      assertThat(SparkFixture.plan(spark.sql(join.formatted(vector("id"), 10, direct))))
          .doesNotContain("segments of");
      assertThat(keys()).isEmpty();
      assertThat(SparkFixture.plan(spark.sql(join.formatted(vector("id"), 100_000, direct))))
          .doesNotContain("strategy: probe");
    }
    Dataset<Row> planned = spark.sql("SELECT id, title FROM " + direct);
    assertThat(SparkFixture.plan(planned)).contains("from the shared store");
    JavaRDD<Row> tasks = planned.javaRDD();
    assertThat(tasks.getNumPartitions()).isPositive();

    started.remove(0).close();

    assertThat(tasks.collect()).hasSize(3000);
    String versions = store + "/versions/books";
    assertThat(spark.session().read().format("vicinal").load(versions).count()).isEqualTo(3000);
    assertThatThrownBy(() ->
            spark
                .session()
                .read()
                .format("vicinal")
                .load(versions)
                .write()
                .format("vicinal")
                .option("vector.v.dimension", "32")
                .mode("overwrite")
                .save(versions))
        .hasStackTraceContaining("it has the versions of a shared collection");
  }

  @Test
  void tasksUploadTheirSegmentsAndTheNodeGetsNoRows() {
    create("ivf", Map.of());
    spark.sql("ALTER TABLE " + nodes + " RENAME COLUMN title TO name");

    load("file:" + store);

    assertThat(Set.copyOf(assertSameRows("SELECT * FROM %s")))
        .isEqualTo(Set.copyOf(manyRows().collectAsList()));
    assertThat(rowFiles(store)).isNotEmpty();
    assertThat(rowFiles(folder.resolve("data"))).isEmpty();
    assertThatThrownBy(() -> load("file:" + folder)).hasStackTraceContaining("has no owner.json");
    assertThatThrownBy(() -> load("")).hasStackTraceContaining("'shared-location' is missing");
    assertThat(folder.resolve("segments")).doesNotExist();
  }

  @Test
  void anEncryptedStoreIsReadAndLoadedThroughTheNodes() throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32));
    create("ivf", Map.of("encryption.key", "file:" + key));
    load("file:" + store);

    assertThat(assertSameRows("SELECT id, title FROM %s")).hasSize(MANY);
    assertThat(keys()).isEmpty();
  }

  @Test
  @Tag("slow") // tasksUploadTheirSegmentsAndTheNodeGetsNoRows also refuses a wrong location.
  void aWrongLocationIsNamedButASnapshotNeedsNone() {
    create("ivf", Map.of());
    insert(0, 10, "string(id), id");
    spark.sql("CALL nodes" + suffix + ".system.create_snapshot('books', 'monday')");
    spark.catalog(
        "wrong" + suffix, started.get(0).flightUri(), Map.of("shared-location", "" + folder));

    assertThat(spark.rows("SELECT * FROM wrong" + suffix + ".books VERSION AS OF 'monday'"))
        .hasSize(10);
    assertThatThrownBy(() -> spark.rows("SELECT * FROM wrong" + suffix + ".books"))
        .hasStackTraceContaining(
            "The option 'shared-location' must name the nodes' shared.location");
  }

  private void create(String index, Map<String, String> more) {
    Map<String, String> options = new HashMap<>(more);
    options.put("data.directory", "" + folder.resolve("data"));
    options.put("search.warm-up", "0s");
    options.put("rest.port", "0");
    options.put("flight.port", "0");
    options.put("shared.location", "file:" + store);
    options.put("shared.version-interval", "1h");
    List<Setting> settings = new ArrayList<>();
    options.forEach((key, value) -> settings.add(new Setting(key, value, "the test")));
    started.add(Node.start(NodeConfiguration.of(Settings.of(settings))));
    String uri = started.get(0).flightUri();
    spark.catalog("nodes" + suffix, uri, Map.of());
    spark.catalog("store" + suffix, uri, Map.of("shared-location", "file:" + store + "/"));
    spark.sql(
        """
        CREATE TABLE %s (id BIGINT, v ARRAY<FLOAT>, title STRING, n BIGINT) TBLPROPERTIES (
          'vector.v.dimension' = '32', 'vector.v.metric' = 'euclidean', 'vector.v.index' = '%s',
          'shards' = '2', 'vicinal.shared' = 'true')\
        """
            .formatted(nodes, index));
  }

  private static String vector(String of) {
    return "transform(sequence(1, 32), i -> float(%s + sin(i * (%s))))".formatted(of, of);
  }

  private void insert(long from, long to, String attributes) {
    spark.sql(
        "INSERT INTO %s SELECT id, %s, %s FROM range(%d, %d)"
            .formatted(nodes, vector("id"), attributes, from, to));
  }

  private Dataset<Row> manyRows() {
    return spark.sql(
        "SELECT id, %s, nullif(string(id %% 7), '0'), -id FROM range(0, %d, 1, 1)"
            .formatted(vector("id"), MANY));
  }

  private void load(String location) {
    manyRows()
        .write()
        .option("shared-uploads", "true")
        .option("shared-location", location)
        .insertInto(nodes);
  }

  private static List<ObjectStore.Entry> rowFiles(Path below) {
    return SegmentStore.of(below).list("").stream()
        .filter(file -> file.key().endsWith("rows.arrow"))
        .toList();
  }

  private List<Row> assertSameRows(String query) {
    List<Row> found = spark.rows(query.formatted(direct));
    assertThat(new HashSet<>(found)).isEqualTo(new HashSet<>(spark.rows(query.formatted(nodes))));
    return found;
  }

  private List<ObjectStore.Entry> keys() {
    return SegmentStore.of(store).list(VersionFolder.ALL);
  }
}
