package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.core.IndexDirectory;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.spark.directory.DirectoryScan;
import io.vicinal.spark.directory.SegmentSet;
import io.vicinal.spark.directory.SegmentShipment;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories of segments, which no node has a part in. */
@ExtendWith(SparkFixture.Extension.class)
final class DirectoryTest {
  private static final String REMEDY = "; put the file back from a copy, or write the directory";

  private final SparkFixture spark;
  private final Path folder;
  private final Path directory;

  DirectoryTest(SparkFixture spark, @TempDir Path folder) {
    this.spark = spark;
    this.folder = folder;
    this.directory = folder.resolve("directory");
  }

  @Test
  void readsWhatWasWrittenWithColumnsAndFiltersPushedDown() {
    Dataset<Row> rows =
        range(300, "concat('k', id) AS id", "array(float(id), 1f) AS V", "array(id, 7) AS tags")
            .selectExpr("*", "if(tags[0] % 3 = 0, NULL, tags[0]) AS n");
    rows.write()
        .format("vicinal")
        .option("vector.V.dimension", 2)
        .option("shards", 3)
        .save(directory.toString());

    spark.sql("CREATE TEMPORARY VIEW stored USING vicinal OPTIONS (path '" + directory + "')");

    assertThat(spark.rows("SELECT * FROM stored"))
        .containsExactlyInAnyOrderElementsOf(rows.collectAsList());
    Dataset<Row> some = spark.sql("SELECT V FROM stored WHERE n < 5");
    assertThat(some.collectAsList().stream().map(row -> row.<Float>getList(0).get(0)))
        .containsExactlyInAnyOrder(1f, 2f, 4f);
    assertThat(SparkFixture.plan(some))
        .contains("ColumnarToRow", "Vicinal directory file:" + directory + ", segments: 3")
        .contains("n < 5");
    assertThat(scan(some).readSchema().fieldNames()).containsExactly("V");
    Statistics statistics = read().queryExecution().optimizedPlan().stats();
    assertThat(statistics.rowCount().get().longValue()).isEqualTo(300);
    assertThatThrownBy(() -> read().select("_distance").collectAsList())
        .hasStackTraceContaining("is the distance from the query of a k-NN join");
  }

  @Test
  void ofRowsWithOneIdTheLastWinsAlsoAcrossPartitionsAndSegments() {
    Dataset<Row> rows =
        range(900, "id % 300 AS id", "array(1f, 1f) AS v", "id AS n", "repeat('x', 10000) AS text");

    writer(rows)
        .option("write-buffer-megabytes", 1)
        .option("write-batch-rows", 16)
        .save(directory.toString());

    assertThat(scan(read()).segments()).hasSizeGreaterThan(2);
    assertThat(read().selectExpr("count(*)", "min(n - id)").collectAsList())
        .hasToString("[[300,600]]");
  }

  @Test
  void anOverwriteKeepsTheKeyAndTheProperties() {
    Consumer<Dataset<Row>> overwrite =
        rows -> rows.write().format("vicinal").mode("overwrite").save(directory.toString());
    spark
        .sql("SELECT id % 3 AS Chunk, id DIV 3 AS id, array(0f, 5f) AS v FROM range(6)")
        .write()
        .format("vicinal")
        .options(Map.of("primary-key", "id,chunk", "vector.v.metric", "l2"))
        .save(directory.toString());

    overwrite.accept(read());
    assertThat(read().count()).isEqualTo(6);
    assertThatThrownBy(() -> overwrite.accept(read().withColumnRenamed("Chunk", "part")))
        .hasMessageContaining("its key would change from [id, Chunk] to [id]");
    overwrite.accept(read().where("Chunk = 0").drop("Chunk"));
    assertThat(read().count()).isEqualTo(2);
    assertThat(nearest(read())).isEqualTo(4);
  }

  @Test
  void keepsWhatItHasUnlessTheModeIsOverwrite() throws IOException {
    writer(points(10)).mode("append").save(directory.toString());
    Dataset<Row> stale = read();

    writer(points(20)).mode("ignore").save(directory.toString());
    assertThatThrownBy(() -> writer(points(20)).save(directory.toString()))
        .hasMessageContaining("has been written; expected a new path, or mode 'overwrite'");

    writer(read().where("id >= 3"))
        .mode("overwrite")
        .option("keep-versions-hours", 0)
        .save(directory.toString());

    assertThat(read().count()).isEqualTo(7);
    assertThat(names(directory)).hasSize(2).first().asString().startsWith("manifest-2-");
    assertThatThrownBy(stale::collectAsList).hasStackTraceContaining("load it again");
  }

  @ParameterizedTest
  @CsvSource("id, 0")
  @FullRunSource({"'k' || id, 256", "id, 256"})
  void appendsReplaceByKeyInScansSearchesAndLoads(String key, int large) {
    String id = key + " AS id";
    writer(range(10, id, "array(float(id), 1f) AS v", "0L AS n"))
        .option("shards", 2)
        .option("large-directory-megabytes", large)
        .save(directory.toString());
    Dataset<Row> first = read();
    assertThat(nearest(first)).isEqualTo(0f);

    append(range(3, "1 AS N", "array(id + 20.0, 1.0) AS v", id));
    append(spark.session().range(2, 12, 3).selectExpr(id, "array(float(id + 40), 1f) AS v"));

    List<Row> rows = read().collectAsList();
    assertThat(rows.stream().map(row -> row.<Float>getList(1).get(0).intValue() + ":" + row.get(2)))
        .containsExactlyInAnyOrder(
            "20:1 21:1 42:null 3:0 4:0 45:null 6:0 7:0 48:null 9:0 51:null".split(" ", -1));
    assertThat(nearest(read())).isEqualTo(3f);
    SearchRequest all = SearchRequest.nearest("v", DenseVector.of(0, 1), 20);
    IndexDirectory local = IndexDirectory.open(directory);
    try (local) {
      assertThat(List.of(local.version(), local.count())).containsExactly(3L, 11L);
      assertThat(local.search(all).neighbors())
          .map(neighbor -> Math.round(neighbor.distance()))
          .containsExactly(3, 4, 6, 7, 9, 20, 21, 42, 45, 48, 51);
    }
    assertThatThrownBy(() -> local.search(all)).hasMessageContaining("was closed");
    assertThat(nearest(first)).isEqualTo(0f);
    spark.sql(
        "CREATE OR REPLACE TABLE vec.appended_directory ("
            + read().schema().toDDL()
            + ") TBLPROPERTIES ('vector.v.dimension' = '2', 'vector.v.metric' = 'euclidean')");
    assertThat(spark.rows("CALL vec.system.load('appended_directory', '" + directory + "')"))
        .hasToString("[[11]]");
    assertThat(spark.rows("SELECT * FROM vec.appended_directory"))
        .containsExactlyInAnyOrderElementsOf(rows);
  }

  @Test
  void keepsAVersionForADayAfterTheNextAndThenOnlyTheFilesThatOthersUse() throws IOException {
    writer(points(10)).option("write-tasks", 1).save(directory.toString());
    append(points(2));
    append(points(3));
    age(0, 25);
    append(points(0));
    assertThat(version(1).count()).isEqualTo(10);

    age(1, 25);
    age(2, 25);
    append(points(0));

    assertThatThrownBy(() -> version(2)).hasMessageContaining("expected one of [3, 4, 5]");
    assertThat(names(directory)).filteredOn(name -> name.startsWith("segments-")).hasSize(2);
    assertThat(names(directory)).filteredOn(name -> name.startsWith("manifest-0-")).hasSize(1);
    assertThat(version(3).count()).isEqualTo(10);
    Path deletes =
        directory.resolve(Objects.requireNonNull(scan(read()).segments().get(0).deletes()).file());
    flipBit(deletes);
    assertThatThrownBy(() -> read().count())
        .hasStackTraceContaining("damaged file file:" + deletes);
  }

  @ParameterizedTest
  @ValueSource(booleans = true)
  @FullRunSource("false")
  void anAppendThatStallsAtItsLastStepIsPublishedByTheNext(boolean copies) {
    writer(points(2)).save(directory.toString());
    UnsteadyFiles.BEFORE_PUBLICATION.set(() -> append(points(6)));

    unsteady(points(9).where("id >= 4"))
        .mode("append")
        .option(UnsteadyFiles.COPIES, copies)
        .save("unsteady://" + directory);

    assertThat(version(2).count()).isEqualTo(7);
    assertThat(read().collectAsList())
        .containsExactlyInAnyOrderElementsOf(points(9).collectAsList());
  }

  @Test
  // keepsWhatAnOverwriteReplacesThatIsKilledDuringAnAppend also has an append overtaken.
  @Tag("slow")
  void anOvertakenAppendKeepsItsOwnDeletionsAndThoseOfTheOther() {
    writer(points(6)).option("write-tasks", 1).save(directory.toString());
    UnsteadyFiles.BEFORE_DRAFT.set(() -> append(points(9).where("id IN (0, 1, 7, 8)")));

    unsteady(points(9).where("id IN (1, 2, 6, 7)")).mode("append").save("unsteady://" + directory);

    assertThat(version(3).collectAsList())
        .containsExactlyInAnyOrderElementsOf(points(9).collectAsList());
  }

  @Test
  // anOverwriteWithItsOwnRowsDoesNotUndoAnAppendThatItHasNotRead also refuses a stale overwrite.
  @Tag("slow")
  void anOverwriteWithItsOwnRowsDoesNotUndoAConcurrentOne() {
    String path = "unsteady://" + directory;
    writer(points(2)).save(directory.toString());
    Dataset<Row> own =
        spark.session().read().format("vicinal").options(UnsteadyFiles.OPTIONS).load(path);
    UnsteadyFiles.BEFORE_DRAFT.set(
        () -> writer(points(0)).mode("overwrite").save(directory.toString()));

    assertThatThrownBy(() -> unsteady(own).mode("overwrite").save(path))
        .hasStackTraceContaining("would undo another job's write");
  }

  @Test
  void remembersItsRetentionAlsoAcrossAnOverwriteAndAnImmediateCleanUp() throws IOException {
    writer(points(0)).option("keep-versions-hours", 720).save(directory.toString());
    writer(points(0)).mode("overwrite").option("keepVersionsHours", 0).save(directory.toString());
    append(points(0));
    append(points(0));
    age(1, 721);
    age(2, 719);

    append(points(0));

    assertThatThrownBy(() -> version(2)).hasMessageContaining("expected one of [3, 4, 5]");
  }

  @Test
  void anOverwriteWithItsOwnRowsDoesNotUndoAnAppendThatItHasNotRead() {
    writer(points(2)).save(directory.toString());
    Dataset<Row> stale = read().where("id >= 0");
    append(points(3));
    writer(read()).mode("overwrite").save(directory.toString());

    assertThatThrownBy(() -> writer(stale).mode("overwrite").save(directory + "/"))
        .hasStackTraceContaining("would undo the append of version 2; load it again");
    assertThat(read().count()).isEqualTo(3);
    writer(version(1)).mode("overwrite").save(directory.toString());
    assertThat(read().count()).isEqualTo(2);
  }

  @Test
  void compactsEachShardAndKeepsWhatAnAppendChangesMeanwhile() {
    writer(numbered("id < 12", 0)).option("shards", 2).save(directory.toString());
    append(numbered("id IN (0, 3, 4, 12, 13)", 1));
    append(numbered("id = 14", 2));
    UnsteadyFiles.BEFORE_DRAFT.set(() -> append(numbered("id IN (3, 7, 8, 14)", 3)));

    Row done = compactUnsteadily();

    assertThat(done.<Long>getAs("version")).isEqualTo(5);
    assertThat(done.<Integer>getAs("added_segments")).isEqualTo(2);
    assertThat(done.<Long>getAs("purged_rows")).isEqualTo(3);
    String expected = "[[1], [0], [0], [3], [1], [0], [0], [3], [3], [0], [0], [0], [1], [1], [3]]";
    assertThat(read().orderBy("id").select("n").collectAsList()).hasToString(expected);
    // A load relies on the order of the segments, and a node refuses one of two shards.
    spark.sql(
        "CREATE OR REPLACE TABLE vec.compacted_directory (%s) TBLPROPERTIES (%s)"
            .formatted(
                read().schema().toDDL(),
                "'shards' = '2', 'vector.v.dimension' = '2', 'vector.v.metric' = 'euclidean'"));
    spark.sql("CALL vec.system.load('compacted_directory', '" + directory + "')");
    assertThat(spark.rows("SELECT n FROM vec.compacted_directory ORDER BY id"))
        .hasToString(expected);
  }

  @Test
  @Tag("slow")
  void ofTwoCompactionsOneDoesTheWorkAndAThirdFindsNone() throws IOException {
    writer(points(6))
        .options(Map.of("vector.v.precision", "float16", "vector.v.index", "ivf"))
        .save(directory.toString());
    append(points(1));
    String call = "CALL vec.system.compact_directory('%s', map('large-directory-megabytes', 0))";
    UnsteadyFiles.BEFORE_DRAFT.set(() -> spark.sql(call.formatted(directory)));

    assertThat(compactUnsteadily()).hasToString("[3,0,0,0,0,1]");

    assertThat(spark.rows(call.formatted(directory))).hasToString("[[3,0,0,0,0,1]]");
    assertThat(names(directory)).filteredOn(name -> name.startsWith("segments-")).hasSize(3);
    assertThat(names(directory.resolve(scan(read()).segments().get(0).folder()))).contains("v.ivf");
    assertThat(read().collectAsList())
        .containsExactlyInAnyOrderElementsOf(points(6).collectAsList());
    assertThatThrownBy(() -> spark.sql("CALL vec.system.compact('" + directory + "')"))
        .hasMessageContaining("call compact_directory");
    assertThatThrownBy(() -> DirectoryCompaction.of(spark.session(), "" + folder).run())
        .hasMessageContaining("no manifest in");
  }

  private Dataset<Row> numbered(String condition, int number) {
    return points(20).where(condition).selectExpr("*", number + " AS n");
  }

  private Row compactUnsteadily() {
    DirectoryCompaction job = DirectoryCompaction.of(spark.session(), "unsteady://" + directory);
    for (Map.Entry<String, String> option : UnsteadyFiles.OPTIONS.entrySet()) {
      job = job.option(option.getKey(), option.getValue());
    }
    return job.run();
  }

  @Test
  void refusesAnAppendThatDoesNotFit() {
    writer(points(1).selectExpr("*", "struct(1 AS a, 2 AS b) AS s")).save(directory.toString());

    assertThatThrownBy(() -> append(points(1).selectExpr("*", "1 AS n")))
        .hasMessageContaining("it has no column 'n'; only mode 'overwrite'");
    assertThatThrownBy(() -> append(points(1).drop("id")))
        .hasMessageContaining("lack its column 'id'");
    assertThatThrownBy(() -> append(points(1).selectExpr("*", "struct(1 AS b, 2 AS a) AS s")))
        .hasMessageContaining("it has s STRUCT<a");
    assertThatThrownBy(
            () -> writer(points(1)).option("shards", 2).mode("append").save(directory.toString()))
        .hasMessageContaining("the options [shards] differ");
  }

  @Test
  void aJobThatFailsChangesNothing() {
    Dataset<Row> bad = range(10, "id", "array(float(id), if(id = 9, NULL, 1f)) AS v");
    assertThatThrownBy(this::read).hasMessageContaining("no manifest in file:" + directory);
    writer(points(4)).save(directory.toString());

    assertThatThrownBy(() -> writer(bad).mode("overwrite").save(directory.toString()))
        .hasStackTraceContaining("record 9, vector field 'v': component 1 is null");

    assertThat(read().count()).isEqualTo(4);
  }

  @Test
  void deletesTheSegmentsOfOtherAttemptsAndNoneThatMayBePublished() throws IOException {
    String path = "unsteady://" + directory;
    unsteady(points(10))
        .option("write-tasks", 1)
        .option(UnsteadyFiles.LOSES_ANSWERS, true)
        .save(path);
    assertThat(names(directory.resolve(names(directory).get(1)))).hasSize(1);

    UnsteadyFiles.BEFORE_PUBLICATION.set(() -> {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "no connection");
    });
    assertThatThrownBy(() -> unsteady(points(12)).mode("append").save(path))
        .hasMessageContaining("has all rows of the job or none");
    assertThat(read().count()).isEqualTo(10);
    writer(points(0)).mode("append").option("keep-versions-hours", 0).save(directory.toString());
    assertThat(read().count()).isEqualTo(12);
    assertThat(version(1).count()).isEqualTo(10);
  }

  @Test
  // keepsWhatAnOverwriteReplacesThatIsKilledDuringAnAppend also finishes a killed commit.
  @Tag("slow")
  void retentionCountsFromWhenAKilledCommitIsFinished() throws IOException {
    writer(points(10)).save(directory.toString());
    killAnOverwriteAfterItsClaim();
    FileTime daysAgo = FileTime.from(Instant.now().minus(Duration.ofDays(3)));
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, daysAgo);
      }
    }

    append(points(0));

    assertThat(read().count()).isZero();
    assertThat(version(1).count()).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = true)
  @FullRunSource("false")
  void keepsWhatAnOverwriteReplacesThatIsKilledDuringAnAppend(boolean losesAnswers) {
    writer(points(10)).save(directory.toString());
    UnsteadyFiles.BEFORE_DRAFT.set(this::killAnOverwriteAfterItsClaim);

    unsteady(points(0))
        .mode("append")
        .option("keep-versions-hours", 0)
        .option(UnsteadyFiles.LOSES_ANSWERS, losesAnswers)
        .save("unsteady://" + directory);

    assertThat(version(3).count()).isZero();
    assertThat(version(1).count()).isEqualTo(10);
  }

  @Test
  @Tag("slow") // keepsWhatItHasUnlessTheModeIsOverwrite has the same modes without a killed job.
  void aSaveThatWillNotWriteLeavesAKilledOverwriteAlone() {
    writer(points(10)).save(directory.toString());
    killAnOverwriteAfterItsClaim();

    writer(points(1)).mode("ignore").save(directory.toString());
    assertThatThrownBy(() -> writer(points(1)).save(directory.toString()))
        .hasMessageContaining("has been written");

    assertThat(read().count()).isEqualTo(10);
  }

  @Test
  @Tag("slow") // BadRowsTest also skips a bad row of a directory, and keeps dead letters.
  void aBadRowIsRefusedWhereverItStandsAndLeavesTheOneBeforeIt() {
    Dataset<Row> rows =
        range(4, "id % 2 AS id", "array(if(id % 3 = 0, NULL, 1f), 1f) AS v", "id AS n");
    String letters = folder.resolve("letters").toString();

    writer(rows)
        .option("onError", "deadletter")
        .option("deadLetterPath", letters)
        .save(directory.toString());

    assertThat(read().select("n").as(Encoders.LONG()).collectAsList())
        .containsExactlyInAnyOrder(2L, 1L);
    assertThat(spark.session().read().text(letters).collectAsList())
        .hasSize(2)
        .asString()
        .contains("\"key\":\"0\"", "\"key\":\"1\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"part-0.json", "rows.parquet", "day=1", "_delta_log"})
  void refusesAnAppendToTheFolderOfAnotherFormat(String name) throws IOException {
    Files.createFile(Files.createDirectory(directory).resolve(name));

    assertThatThrownBy(() -> writer(points(1)).mode("append").save(directory.toString()))
        .hasMessageContaining("holds data of another format, such as '" + name + "'");

    assertThat(names(directory)).containsExactly(name);
  }

  @Test
  @Tag("slow") // refusesAnAppendToTheFolderOfAnotherFormat has the main cases of this check.
  void writesBesideNotesAndGoesOnInAFolderThatItShares() throws IOException {
    Files.createFile(Files.createDirectory(directory).resolve("README.md"));
    writer(points(1)).save(directory.toString());
    Files.createFile(directory.resolve("rows.parquet"));

    writer(points(2)).mode("append").save(directory.toString());

    assertThat(read().count()).isEqualTo(2);
  }

  @Test
  void refusesWhatItCannotDoBeforeAnyTaskRuns() {
    String path = directory.toString();

    assertThatThrownBy(() -> writer(points(1)).option("vector.w.metric", "dot").save(path))
        .hasMessageContaining("property 'vector.w.metric' fits no column");
    assertThatThrownBy(() -> writer(points(1)).partitionBy("id").save(path))
        .hasMessageContaining("a directory with partitionBy");

    assertThat(directory).doesNotExist();
  }

  @Test
  void damageIsAnErrorThatNamesTheFile() throws IOException {
    writer(points(10)).option("write-tasks", 1).save(directory.toString());
    DirectoryScan scan = scan(read());
    Path segment = directory.resolve(scan.segments().get(0).folder());

    flipBit(segment.resolve("v.hnsw"));
    assertThatThrownBy(() -> scan.shipment(scan.segments()).open())
        .hasMessageContainingAll("damaged file file:" + segment.resolve("v.hnsw"), REMEDY);
    assertThatThrownBy(() -> IndexDirectory.open(directory))
        .hasMessageContaining("damaged file " + segment.resolve("v.hnsw"));
    flipBit(segment.resolve("rows.arrow"));
    assertThatThrownBy(() -> read().count())
        .hasStackTraceContaining("damaged file file:" + segment.resolve("rows.arrow"))
        .hasStackTraceContaining(REMEDY);
    Path manifest = directory.resolve(names(directory).get(0));
    flipBit(manifest);
    assertThatThrownBy(this::read).hasMessageContainingAll("damaged file file:" + manifest, REMEDY);

    writer(points(0)).mode("overwrite").option("keep-versions-hours", 0).save(directory.toString());
    assertThat(read().count()).isZero();
    assertThat(names(directory)).hasSize(1);
  }

  @Test
  void shippedSegmentsAreSearchedAsOneCollectionAndFetchedOnce() throws IOException {
    writer(points(100)).option("shards", 2).save(directory.toString());
    DirectoryScan scan = scan(read().where("id <> 41"));
    SegmentShipment shipment = scan.shipment(scan.segments());
    List<DenseVector> queries = List.of(DenseVector.of(40.9f, 1), DenseVector.of(-5, 1));
    SearchRequest request =
        SearchRequest.nearest("v", queries.get(0), 3).where(scan.filter().orElseThrow());

    shipment.open().close();
    for (ShippedSegment segment : scan.segments()) {
      Files.delete(directory.resolve(segment.folder()).resolve("rows.arrow"));
    }

    List<SearchRequest> requests = queries.stream().map(request::withQuery).toList();
    try (SegmentSet segments = shipment.open();
        SegmentSet none = scan.shipment(List.of()).open()) {
      assertThat(segments.searchAll(requests).stream().map(DirectoryTest::ids))
          .containsExactly(ids(40, 42, 39), ids(0, 1, 2));
      assertThat(none.searchAll(requests).stream().map(DirectoryTest::ids))
          .containsExactly(ids(), ids());
    }
  }

  @Test
  void aSegmentThatIsTooSmallForBlockChecksumsGetsAGraphAsEarlierReleasesExpect()
      throws IOException {
    writer(range(10, "id", "array(float(id), 1f) AS v"))
        .option("large-directory-megabytes", 0)
        .save(directory.toString());

    assertThat(names(directory.resolve(scan(read()).segments().get(0).folder())))
        .contains("v.hnsw");
  }

  @Test
  // appendsReplaceByKeyInScansSearchesAndLoads also has a directory that counts as large.
  @Tag("slow")
  void aLargeDirectoryHasListsAndIsReadByRange() throws IOException {
    String vector = "transform(sequence(1, 64), i -> float(hash(id DIV 8, i) + id % 8 * 1e7))";
    Dataset<Row> rows =
        range(12_000, "concat('k', id) AS id", vector + " AS v", "repeat('x', 300) AS text");
    rows.write()
        .format("vicinal")
        .options(Map.of("write-tasks", "1", "write-buffer-megabytes", "1"))
        .option("large-directory-megabytes", 2)
        .save(directory.toString());
    ShippedSegment segment = scan(read()).segments().get(0);
    assertThat(segment.rows()).isEqualTo(12_000);
    assertThat(segment.searchedByRange()).isTrue();
    assertThat(names(directory.resolve(segment.folder())))
        .contains("v.ivf", "rows.arrow.crc")
        .doesNotContain("v.hnsw");
    Dataset<Row> counted =
        spark
            .session()
            .read()
            .format("vicinal")
            .options(UnsteadyFiles.OPTIONS)
            .load("unsteady://" + directory);
    Dataset<Row> queries = range(2, "id * 4000 AS id").selectExpr(vector + " AS q");

    UnsteadyFiles.BYTES_READ.reset();
    assertThat(counted.selectExpr("max(id)").head().getString(0)).isEqualTo("k9999");
    assertThat(UnsteadyFiles.BYTES_READ.sumThenReset()).isBetween(60_000L, segment.bytes() / 10);
    assertThat(KnnJoin.of(queries, "q").with(counted, "v").k(1).join().select("id").collectAsList())
        .map(row -> row.getString(0))
        .containsExactlyInAnyOrder("k0", "k4000");
    assertThat(UnsteadyFiles.BYTES_READ.sumThenReset()).isBetween(1L, segment.bytes() / 4);

    append(rows.where("id IN ('k5', 'k9000')").withColumn("text", functions.lit("new")));
    assertThat(compactUnsteadily().<Integer>getAs("segments")).isEqualTo(1);
    assertThat(read().selectExpr("count(*)", "count_if(text = 'new')").collectAsList())
        .hasToString("[[12000,2]]");
    Path file = directory.resolve(scan(read()).segments().get(0).folder()).resolve("rows.arrow");
    flipBit(file);
    assertThatThrownBy(() -> read().collectAsList())
        .hasStackTraceContaining("damaged file file:" + file)
        .hasStackTraceContaining(REMEDY);
    assertThatThrownBy(
            () -> KnnJoin.of(queries, "q").with(read(), "v").k(12_000).join().collectAsList())
        .hasStackTraceContaining("damaged file file:" + file)
        .hasStackTraceContaining(REMEDY);
    Files.delete(file);
    assertThatThrownBy(() -> read().count()).hasStackTraceContaining("load it again");
  }

  @Test
  void aCompactionKeepsADirectoryWholeHoweverLargeUnlessItHasTheOption() throws IOException {
    writer(longText()).save(directory.toString());
    describeSegmentAs(
        segment -> ShippedSegment.of(segment.folder(), 1, 1L << 30, segment.descriptor()));
    DirectoryCompaction job = DirectoryCompaction.of(spark.session(), directory.toString());

    assertThat(job.run().<Integer>getAs("rewritten_segments")).isZero();
    assertThat(newestHasBlockChecksums()).isFalse();
    job.option("large-directory-megabytes", "256").run();
    assertThat(newestHasBlockChecksums()).isTrue();
  }

  @Test
  // DirectorySyncTest.aReloadKeepsTheStyleOfTheDirectory also keeps a directory's style.
  @Tag("slow")
  void appendsAndOverwritesKeepTheStyleUnlessTheyHaveTheOption() throws IOException {
    String path = directory.toString();
    writer(longText()).option("large-directory-megabytes", 0).save(path);

    append(longText());
    assertThat(newestHasBlockChecksums()).isTrue();
    writer(longText()).mode("overwrite").save(path);
    assertThat(newestHasBlockChecksums()).isTrue();
    writer(longText()).mode("overwrite").option("large-directory-megabytes", 1).save(path);
    assertThat(newestHasBlockChecksums()).isFalse();

    flipBit(directory.resolve(scan(read()).segments().get(0).folder()).resolve("segment.json"));
    writer(longText()).mode("overwrite").save(path);
    assertThat(newestHasBlockChecksums()).isFalse();
  }

  @Test
  void aDirectoryKeepsItsIvfVersionUnlessAJobHasTheOption() {
    String path = directory.toString();
    Supplier<DirectoryCompaction> compaction = () -> DirectoryCompaction.of(spark.session(), path);
    writer(points(1)).option("vector.v.index", "ivf").save(path);
    assertThat(haveCells()).containsExactly(true);

    compaction.get().option("ivf-version", "1").run();
    append(points(2).where("id = 1"));
    assertThat(haveCells()).containsExactly(false, false);
    compaction.get().run();
    assertThat(haveCells()).containsExactly(false);
    writer(points(1)).option("vector.v.index", "ivf").mode("overwrite").save(path);
    assertThat(haveCells()).containsExactly(false);

    compaction.get().option("ivf-version", "2").run();
    append(points(2).where("id = 1"));
    assertThat(haveCells()).containsExactly(true, true);
    assertThatThrownBy(() -> compaction.get().option("ivf-version", "3").run())
        .hasMessageContaining("'ivf-version' is '3'; expected a whole number from 1 to 2");
  }

  @Test
  // aDirectoryKeepsItsIvfVersionUnlessAJobHasTheOption also sets the version in a compaction.
  @Tag("slow")
  void aCompactionSetsTheIvfVersionOfADirectoryWithoutInvertedFiles() {
    String path = directory.toString();
    writer(points(1)).option("ivf-version", 1).save(path);

    DirectoryCompaction.of(spark.session(), path).option("ivf-version", "2").run();

    writer(points(1)).option("vector.v.index", "ivf").mode("overwrite").save(path);
    assertThat(haveCells()).containsExactly(true);
  }

  private List<Boolean> haveCells() {
    return scan(read()).segments().stream()
        .map(segment -> FileSystemDirectory.openReadOnly(directory.resolve(segment.folder())))
        .map(folder -> SegmentCopies.hasInvertedFile(folder, IndexRevision.CELLS))
        .toList();
  }

  @Test
  void aFewQueriesSearchALargeSegmentOnlyIfItIsSearchedByRange() throws IOException {
    writer(points(1)).save(directory.toString());
    Dataset<Row> queries = points(3).selectExpr("v AS q");
    Supplier<String> plan =
        () -> SparkFixture.plan(KnnJoin.of(queries, "q").with(read(), "v").k(1).join());

    describeSegmentAs(
        segment -> ShippedSegment.of(segment.folder(), 1_000_000, 10L << 30, segment.descriptor()));
    assertThat(plan.get()).contains("strategy: partitioned scan (by cost");
    describeSegmentAs(ShippedSegment::asSearchedByRange);
    assertThat(plan.get()).contains("strategy: partitioned segments (by cost");
  }

  /** One row that is large enough for block checksums. */
  private Dataset<Row> longText() {
    return points(1).selectExpr("*", "repeat('x', 300000) AS text");
  }

  private boolean newestHasBlockChecksums() {
    List<ShippedSegment> segments = scan(read()).segments();
    String newest = segments.get(segments.size() - 1).folder();
    return Files.exists(directory.resolve(newest).resolve("rows.arrow.crc"));
  }

  /** Changes what the only manifest says of its only segment, and leaves the segment's files. */
  private void describeSegmentAs(UnaryOperator<ShippedSegment> change) throws IOException {
    Path file = directory.resolve(names(directory).get(0));
    DirectoryManifest found =
        DirectoryManifest.decode(ByteBuffer.wrap(Files.readAllBytes(file)), "test");
    ByteBuffer changed =
        new DirectoryManifest(found.spec(), List.of(change.apply(found.segments().get(0))))
            .encode();
    byte[] bytes = new byte[changed.remaining()];
    changed.get(bytes);
    Files.write(file, bytes);
  }

  private static List<RecordId> ids(SearchResult result) {
    return result.neighbors().stream().map(neighbor -> neighbor.record().id()).toList();
  }

  private static List<RecordId> ids(long... numbers) {
    return Arrays.stream(numbers).mapToObj(RecordId::of).toList();
  }

  private Dataset<Row> range(long rows, String... columns) {
    return spark.session().range(0, rows, 1, 2).selectExpr(columns);
  }

  private Dataset<Row> points(long rows) {
    return range(rows, "id", "array(float(id), 1f) AS v");
  }

  private static DataFrameWriter<Row> writer(Dataset<Row> rows) {
    return rows.write()
        .format("vicinal")
        .option("vector.v.dimension", 2)
        .option("vector.v.metric", "euclidean");
  }

  private void append(Dataset<Row> rows) {
    rows.write().format("vicinal").mode("append").save(directory.toString());
  }

  private static DataFrameWriter<Row> unsteady(Dataset<Row> rows) {
    return writer(rows).options(UnsteadyFiles.OPTIONS);
  }

  /** The overwrite has no rows. */
  private void killAnOverwriteAfterItsClaim() {
    UnsteadyFiles.BEFORE_PUBLICATION.set(() -> {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "no connection");
    });
    assertThatThrownBy(() -> unsteady(points(0)).mode("overwrite").save("unsteady://" + directory))
        .hasMessageContaining("has all rows of the job or none");
  }

  private void age(int manifest, int hours) throws IOException {
    Path file = directory.resolve(names(directory).get(manifest));
    Instant written = Files.getLastModifiedTime(file).toInstant();
    Files.setLastModifiedTime(file, FileTime.from(written.minus(Duration.ofHours(hours))));
  }

  /** The distance from (0, 1) to the nearest record, by the index. */
  private static float nearest(Dataset<Row> rows) {
    DirectoryScan scan = scan(rows);
    DenseVector query = DenseVector.of(0, 1);
    try (SegmentSet segments = scan.shipment(scan.segments()).open()) {
      return segments
          .searchAll(List.of(SearchRequest.nearest("v", query, 1)))
          .get(0)
          .neighbors()
          .get(0)
          .distance();
    }
  }

  private Dataset<Row> version(int number) {
    return spark
        .session()
        .read()
        .format("vicinal")
        .option("versionAsOf", number)
        .load(directory.toString());
  }

  private Dataset<Row> read() {
    return spark.session().read().format("vicinal").load(directory.toString());
  }

  private static DirectoryScan scan(Dataset<Row> query) {
    Object leaf = Seqs.toList(query.queryExecution().optimizedPlan().collectLeaves()).get(0);
    return (DirectoryScan) ((DataSourceV2ScanRelation) leaf).scan();
  }

  private static List<String> names(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static void flipBit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }
}
