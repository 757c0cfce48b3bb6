package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.spark.sync.DirectorySync;
import io.vicinal.spark.sync.LakeTable;
import io.vicinal.spark.sync.SyncOptions;
import io.vicinal.spark.sync.SyncOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A directory that follows a table, whatever its format. */
@ExtendWith(SparkFixture.Extension.class)
final class DirectorySyncTest {
  private static final String V = "array(1f, 2f)";

  private final SparkFixture spark;
  private final SparkSession session;
  private final MemoryLake lake;
  private final Path directory;

  DirectorySyncTest(SparkFixture spark, @TempDir Path folder) {
    this.spark = spark;
    this.session = spark.interpretingSession();
    this.lake = new MemoryLake(session);
    this.directory = folder.resolve("directory");
  }

  @Test
  void appliesUpsertsAndDeletesInOneVersionEach() throws IOException {
    commit("K, `a.b`, v, n", "('a', 1, V, 1), ('a', 2, V, 2), ('b', 1, V, 3), ('c', 1, V, 4)");
    assertThat(sync(Map.of("primary-key", "k, a.b", "write-tasks", "1"))).isEqualTo("load +4 -0");
    assertThat(sync()).isEqualTo("none +0 -0");
    assertThat(Files.readString(manifest(1))).contains("\"content\":{\n  \"formatVersion\" : 1,");

    commit("K, `a.b`, v, n", "('a', 1, V, 7), ('a', 2, V, 2), ('c', 1, V, 4), ('d', 1, V, 5)");
    assertThat(sync()).isEqualTo("update +2 -1");
    assertEqualToLake();
    commit("K, `a.b`, v, n", "('a', 2, V, 2), ('c', 1, V, 4)");
    assertThat(sync()).isEqualTo("update +0 -2");
    assertEqualToLake();
    assertThat(decoded(3).segments()).hasSize(1);

    spark.sql(
        "CREATE OR REPLACE TABLE vec.synced_directory (%s) TBLPROPERTIES (%s)"
            .formatted(
                read().schema().toDDL(), "'vector.v.dimension'='2', 'primary-key'='K,`a.b`'"));
    spark.sql("CALL vec.system.load('synced_directory', '" + directory + "')");
    assertThat(spark.rows("SELECT * FROM vec.synced_directory"))
        .containsExactlyInAnyOrderElementsOf(lake.latest().collectAsList());
  }

  @Test
  void makesATextIndexThatJoinsSearchAndKeepsItsAnalyzer() {
    commit("id, v, body", "(1, V, 'whales'), (2, V, 'storms')");
    sync(Map.of("text.body.analyzer", "english"));
    commit("id, v, body", "(1, V, 'calm'), (2, V, 'storms'), (3, V, 'a whale')");

    assertThat(sync(Map.of("text.body.analyzer", "english"))).isEqualTo("update +2 -0");
    read().createOrReplaceTempView("synced_texts");
    assertThat(
            session.sql("SELECT id FROM keyword_search('synced_texts', 'whale')").collectAsList())
        .hasToString("[[3]]");
    assertThat(sync(Map.of("text.body.analyzer", "trigram")))
        .isEqualTo("reload +3 -0: the properties [text.body.analyzer] have changed");
    assertThat(sync(Map.of("text.body.analyzer", "trigram"))).isEqualTo("none +0 -0");
  }

  @Test
  @Tag("slow")
  void reloadsForOtherColumnsOrAnotherHistoryAndKeepsItsProperties() throws IOException {
    commit("id, v, n", "(1, V, 1), (2, V, 2)");
    sync(Map.of("vector.v.metric", "dot"));
    lake.rename("v", "w");
    lake.rename("id", "key");
    assertThat(sync()).isEqualTo("reload +2 -0: the source's columns have changed");
    assertThat(decoded(2).spec().schema().vectorField("w").metric()).isEqualTo(Metric.DOT);
    commit("key, w, n, added", "(1, V, 1, NULL), (2, V, 2, 5)");
    assertThat(sync()).isEqualTo("reload +2 -0: the source's columns have changed");
    assertThat(sync()).isEqualTo("none +0 -0");
    commit("key, w, n, added", "(2, V, 3, 5)");
    lake.expireHistory();
    assertThat(sync()).startsWith("reload +1 -0: the version of the last sync has expired");
    assertEqualToLake();
    assertThatThrownBy(() -> sync(Map.of("shards", "2")))
        .hasMessageContaining("differs in [shards]");
    lake.dropAndCreate();
    commit("key, other", "(5, V)");
    assertThatThrownBy(this::sync).hasMessageContaining("would lose its properties [vector.w.*]");
  }

  @Test
  @Tag("slow")
  void commitsNothingOfAVersionWithADuplicateKeyOrAnInvalidRow() {
    commit("id, v, n", "(1L, V, 1), (2L, V, 2)");
    sync();
    commit("id, v, n", "(1L, V, 1), (1L, V, 9), (2L, V, 2)");
    assertThatThrownBy(this::sync).hasMessageContaining("several rows with the key [id] = [1]");
    commit("id, v, n", "(1L, V, 1), (2L, NULL, 2), (3L, V, 3)");
    assertThatThrownBy(this::sync).hasMessageStartingWith("record 2 has a null in 'v'");

    assertThat(sync(Map.of("onError", "skip"))).isEqualTo("update +1 -1");

    assertThat(read().select("id").orderBy("id").collectAsList()).hasToString("[[1], [3]]");
  }

  @Test
  @Tag("slow")
  void embedsOnlyChangedTextsAlsoInAReload() {
    commit("id, body, n", "(1, 'a cat', 1), (2, 'a dog', 2), (3, NULL, 3)");
    assertThat(run(lake::open, Map.of("embed", "Body")).embedded()).isEqualTo(2);
    commit("id, body, n", "(1, 'a cat', 7), (2, 'a ship', 2)");
    assertThat(run(lake::open, Map.of())).isEqualTo(new SyncOutcome("update", null, 1, 2, 1, 1, 0));
    lake.rename("body", "text");
    commit("id, text, n", "(1L, 'a cat', 7), (2L, 'a ship', 2), (3L, 'rain', 3)");

    assertThat(run(lake::open, Map.of()).embedded()).isEqualTo(1);

    assertThat(read().where("embedding = vec.embed(text)").collectAsList()).hasSize(3);
  }

  @Test
  void aKilledOrOvertakenSyncNeitherLosesNorRepeatsAChange() {
    commit("id, v", "(1, V), (2, V)");
    sync();
    commit("id, v", "(2, V), (3, V)");
    UnsteadyFiles.BEFORE_PUBLICATION.set(() -> {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "no connection");
    });
    assertThatThrownBy(this::sync).hasMessageContaining("has all rows of the job or none");
    assertThat(sync()).isEqualTo("none +0 -0");
    assertEqualToLake();

    commit("id, v", "(4, V)");
    UnsteadyFiles.BEFORE_DRAFT.set(() -> {
      commit("id, v", "(3, V), (5, V)");
      sync();
    });
    assertThatThrownBy(this::sync).hasMessageContaining("by somebody else meanwhile");
    assertEqualToLake();
  }

  @Test
  @Tag("slow")
  void goesOnThroughACompactionThatOvertakesIt() throws IOException {
    commit("id, v", "(1, V), (2, V), (3, V), (4, V)");
    sync(Map.of("write-tasks", "2"));
    commit("id, v", "(2, V), (3, array(3f, 3f)), (4, V), (5, V)");
    UnsteadyFiles.BEFORE_DRAFT.set(() -> DirectoryCompaction.of(session, "" + directory).run());

    assertThat(sync()).isEqualTo("update +2 -1");

    assertThat(decoded(2).segments()).hasSize(1);
    assertThat(decoded(2).sync()).isEqualTo(decoded(1).sync());
    assertEqualToLake();
  }

  @Test
  @Tag("slow")
  void takesNoAppendAndTakesOverOtherRecordsOnlyByAReload() throws IOException {
    commit("id, v", "(1, V)");
    sync();
    Dataset<Row> other = session.sql("SELECT 9 AS id, " + V + " AS v");
    assertThatThrownBy(() -> append(other))
        .hasMessageContaining("a sync keeps it equal to a table");
    append(other.limit(0));
    assertThat(sync()).isEqualTo("none +0 -0");

    // As an append of release 0.2.0 leaves it.
    DirectoryManifest synced = decoded(2);
    ByteBuffer rewritten = new DirectoryManifest(synced.spec(), synced.segments()).encode();
    byte[] bytes = new byte[rewritten.remaining()];
    rewritten.get(bytes);
    Files.write(manifest(2), bytes);

    assertThatThrownBy(this::sync).hasMessageContaining("has records of its own");
    assertThat(sync(Map.of("reload", "true"))).isEqualTo("load +1 -0");
    assertThatThrownBy(() -> spark.sql("CALL vec.system.sync('absent', '" + directory + "')"))
        .hasMessageContaining("source 'absent' is not a table");
  }

  @Test
  void aReloadKeepsTheStyleOfTheDirectory() throws IOException {
    commit("id, v, text", "(1, V, repeat('x', 300000))");
    sync(Map.of("large-directory-megabytes", "0", "ivf-version", "1"));

    sync(Map.of("reload", "true"));

    assertThat(directory.resolve(decoded(2).segments().get(0).folder()).resolve("rows.arrow.crc"))
        .exists();
    assertThat(decoded(2).revision()).isEqualTo(IndexRevision.INITIAL);
  }

  private void commit(String columns, String values) {
    lake.commit(columns, values.replace("V", V));
  }

  private String sync() {
    return sync(Map.of());
  }

  private String sync(Map<String, String> options) {
    SyncOutcome done = run(lake::open, options);
    return "%s +%d -%d".formatted(done.action(), done.upserted(), done.deleted())
        + (done.reason() == null ? "" : ": " + done.reason());
  }

  private SyncOutcome run(Supplier<LakeTable> source, Map<String, String> options) {
    Map<String, String> all = new HashMap<>(options);
    all.putAll(UnsteadyFiles.OPTIONS);
    SyncOptions parsed = SyncOptions.ofDirectory(all, CaseInsensitiveStringMap.empty());
    return session.withActive(() -> DirectorySync.run(source, "unsteady://" + directory, parsed));
  }

  private void append(Dataset<Row> rows) {
    rows.write().format("vicinal").mode("append").save(directory.toString());
  }

  private Path manifest(int version) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("manifest-" + version + "-"))
          .findFirst()
          .orElseThrow();
    }
  }

  private DirectoryManifest decoded(int version) throws IOException {
    return DirectoryManifest.decode(ByteBuffer.wrap(Files.readAllBytes(manifest(version))), "test");
  }

  private Dataset<Row> read() {
    return session.read().format("vicinal").load(directory.toString());
  }

  private void assertEqualToLake() {
    assertThat(read().collectAsList())
        .containsExactlyInAnyOrderElementsOf(lake.latest().collectAsList());
  }
}
