package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.spark.directory.DirectoryLoad;
import io.vicinal.spark.functions.FolderModel;
import io.vicinal.spark.write.TaskEmbedding;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Writes texts to a table whose vector column declares its source. */
@ExtendWith(SparkFixture.Extension.class)
final class EmbeddingSourcesTest {
  private final SparkFixture spark;

  EmbeddingSourcesTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void embedsAFewRows() {
    create("few_texts");

    spark.sql("INSERT INTO vec.few_texts VALUES (1, 'A pump', NULL), (2, 'A pump', NULL)");
    spark.sql("UPDATE vec.few_texts SET title = 'Stocks fell' WHERE id = 2");

    assertEmbedded("few_texts", Map.of("A pump", 1L, "Stocks fell", 1L));
  }

  @Test
  @Tag("slow") // Builds two segments, and loads the model in the node and in the tasks.
  void tasksEmbedTheRowsOfTheirSegments() throws IOException {
    create("many_texts");
    spark.catalog("tight_buffer", spark.uri(), Map.of("write-buffer-megabytes", "1"));
    double before = textsOfTheNode();

    spark.sql(
        "INSERT INTO tight_buffer.many_texts SELECT id, 'A pump',"
            + " IF(id % 2 = 0, NULL, array_repeat(1F, 384)) FROM range(0, 800, 1, 1)");
    assertEmbedded("many_texts", Map.of("A pump", 800L));
    spark.sql(
        "UPDATE tight_buffer.many_texts SET id = id + 1000,"
            + " title = IF(id = 5, 'Stocks fell', title)");

    assertEmbedded("many_texts", Map.of("A pump", 799L, "Stocks fell", 1L));
    assertThat(textsOfTheNode()).isEqualTo(before);
  }

  @Test
  void keepsTheVectorsOfRowsOnlyIfAnOptionNamesTheirModel() throws Exception {
    create("own_vectors");
    var rows =
        spark
            .sql("VALUES (1L, 'Own', array_repeat(1F, 384)), (2L, 'A pump', NULL)")
            .toDF("id", "title", "v")
            .coalesce(1);
    double before = textsOfTheNode();

    for (String mode : List.of("atomic", "direct")) {
      rows.writeTo("vec.own_vectors")
          .option("write-mode", mode)
          .option("vector-models", "v=all-MiniLM-L6-v2")
          .append();
      assertThat(spark.sql("SELECT id FROM vec.own_vectors WHERE v[0] = 1").count()).isOne();
    }

    assertEmbedded("own_vectors", Map.of("A pump", 1L));
    assertThat(textsOfTheNode()).isEqualTo(before);
    assertThatThrownBy(
            () -> rows.writeTo("vec.own_vectors").option("vector-models", "v=other").append())
        .hasStackTraceContaining("not of 'other'");
    assertThatThrownBy(() -> rows.writeTo("vec.own_vectors").option("vector-models", "v").append())
        .hasStackTraceContaining("expected FIELD=MODEL");
  }

  @Test
  void namesNoModelForTheVectorsThatAnUpdateReadsBack() {
    create("read_back");
    spark.sql("INSERT INTO vec.read_back VALUES (1, 'A pump', NULL)");

    try (Warnings warnings = Warnings.of(TaskEmbedding.class)) {
      spark.sql("UPDATE vec.read_back SET title = 'Stocks fell'");
      assertThat(warnings.messages()).singleElement().asString().contains("'title' is embedded");
    }

    assertEmbedded("read_back", Map.of("Stocks fell", 1L));
    var options = new CaseInsensitiveStringMap(Map.of("uri", spark.uri(), "vector-models", "v=m"));
    assertThatThrownBy(() -> new VicinalCatalog().initialize("naming", options))
        .hasMessageContaining("'vector-models' describes the rows of one write");
  }

  @Test
  void anUpdateOfALenientSourceReplacesOnlyStaleVectors() {
    create("lenient_updates", "lenient");
    spark.sql(
        "INSERT INTO vec.lenient_updates SELECT id, 'Own', array_repeat(1F, 384)"
            + " FROM range(0, 5, 1, 1)");

    spark.sql(
        """
        MERGE INTO vec.lenient_updates t USING (SELECT * FROM range(0, 5, 1, 1)) s ON t.id = s.id
        WHEN MATCHED AND s.id = 0 THEN UPDATE SET title = 'A pump', id = 10
        WHEN MATCHED AND s.id = 1 THEN UPDATE SET title = 'Other', v = array_repeat(2F, 384)
        WHEN MATCHED AND s.id = 2 THEN UPDATE SET title = NULL
        WHEN MATCHED THEN UPDATE SET title = 'Own'\
        """);
    spark.sql("UPDATE vec.lenient_updates SET title = 'A pump' WHERE id = 4");

    assertEmbedded("lenient_updates", Map.of("A pump", 2L));
    assertThat(spark.rows("SELECT id, v[0] FROM vec.lenient_updates WHERE id < 4 ORDER BY id"))
        .hasToString("[[1,2.0], [2,null], [3,1.0]]");
  }

  @Test
  @Tag("slow") // anUpdateOfALenientSourceReplacesOnlyStaleVectors has such updates without a race.
  void anUpdateEmbedsItsTextAlthoughAnotherWriterChangesTheRecord() {
    create("raced", "lenient");
    spark.catalog("tiny_batches", spark.uri(), Map.of("write-batch-rows", "2"));
    String uri = spark.uri();
    UDF1<Long, String> race =
        id -> {
          try (RemoteDatabase other = RemoteDatabase.connect(uri)) {
            VectorRecord changed =
                new VectorRecord(RecordId.of(id), Map.of(), Map.of("title", "Stocks fell"));
            other
                .collection("raced")
                .write(
                    List.of(
                        id == 0
                            ? new Mutation.Delete(changed.id())
                            : new Mutation.Upsert(changed)));
          }
          return "A pump";
        };
    spark.session().udf().register("race", race, DataTypes.StringType);
    String merge =
        "MERGE INTO tiny_batches.raced t USING (SELECT * FROM range(0, 4, 1, 1)) s ON t.id = s.id"
            + " WHEN MATCHED THEN UPDATE SET title = race(t.id)";

    for (String statement :
        List.of(
            "UPDATE tiny_batches.raced SET title = race(id)",
            merge,
            merge
                + " WHEN NOT MATCHED THEN INSERT (id) VALUES (s.id)"
                + " WHEN NOT MATCHED BY SOURCE THEN DELETE")) {
      spark.sql(
          "INSERT INTO vec.raced SELECT id, 'Own', array_repeat(1F, 384) FROM range(0, 3, 1, 1)");
      spark.sql(statement);
      assertEmbedded("raced", Map.of("A pump", 3L));
    }
  }

  @Test
  void rowsThatAreWrittenBackLeaveNoStaleVectorInAStandbyField() throws Exception {
    spark.sql(
        """
        CREATE TABLE vec.standby TBLPROPERTIES ('vicinal.embedding.v.mode' = 'lenient',
          'vector.v.dimension' = '384', 'vector.w.dimension' = '1',
          'vicinal.embedding.v.source' = 'title', 'embedding.v.model' = 'all-MiniLM-L6-v2')
        AS SELECT id, 'Own' AS title, array_repeat(1F, 384) AS v, array(1F) AS w
        FROM range(0, 3, 1, 1)\
        """);
    spark.sql(
        "ALTER TABLE vec.standby SET TBLPROPERTIES ('vicinal.embedding.w.replaces' = 'v',"
            + " 'vicinal.embedding.w.switched' = 'true')");

    spark
        .sql("SELECT id, IF(id = 0, 'A pump', title) AS title, v, w FROM vec.standby")
        .writeTo("vec.standby")
        .append();
    spark.sql("UPDATE vec.standby SET title = 'Other', v = array_repeat(2F, 384) WHERE id = 2");

    assertEmbedded("standby", Map.of("A pump", 1L));
    assertThat(spark.rows("SELECT v[0] FROM vec.standby WHERE id > 0 ORDER BY id"))
        .hasToString("[[1.0], [2.0]]");
    spark.sql(
        """
        MERGE INTO vec.standby t
        USING (SELECT 9L AS id, 'A pump' AS title, v, w FROM vec.standby WHERE id = 1) s
        ON t.id = s.id WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *\
        """);
    assertEmbedded("standby", Map.of("A pump", 2L));
    assertThatThrownBy(() -> spark.sql("UPDATE vec.standby SET title = ''"))
        .hasStackTraceContaining("drop the field");
  }

  @Test
  void anUpdateFindsStaleVectorsInColumnsOfOtherTypesAndNames() {
    spark.sql(
        """
        CREATE TABLE vec.odd_updates
          (id BIGINT NOT NULL, `a.b` VARCHAR(20), v ARRAY<DOUBLE>, _scanned_v INT)
        TBLPROPERTIES ('vector.v.dimension' = '384', 'vicinal.embedding.v.mode' = 'lenient',
          'vicinal.embedding.v.source' = 'a.b', 'embedding.v.model' = 'all-MiniLM-L6-v2')\
        """);
    spark.sql("INSERT INTO vec.odd_updates VALUES (1, 'Own', array_repeat(1.1D, 384), 7)");

    spark.sql("UPDATE vec.odd_updates SET `a.b` = 'A pump'");

    assertThat(spark.rows("SELECT v[0] < 1, _scanned_v FROM vec.odd_updates"))
        .hasToString("[[true,7]]");
  }

  @Test
  @Tag("slow") // anUpdateOfALenientSourceReplacesOnlyStaleVectors also merges into such a table.
  void theScannedColumnsHinderNeitherSchemaEvolutionNorJoins() {
    Dialect.assume("4.2");
    create("widening", "lenient");
    spark.sql("INSERT INTO vec.widening VALUES (1, 'Own', array_repeat(1F, 384))");

    spark.sql(
        """
        MERGE WITH SCHEMA EVOLUTION INTO vec.widening t USING (SELECT 1L AS id, 5 AS stars) s
        ON t.id = s.id WHEN MATCHED THEN UPDATE SET title = 'A pump', stars = s.stars\
        """);

    assertEmbedded("widening", Map.of("A pump", 1L));
    String join =
        """
        SELECT d.stars, d._distance > 0 FROM (SELECT array_repeat(1F, 384) AS q) JOIN vec.widening d
        APPROX NEAREST 1 BY SIMILARITY vector_cosine_similarity(q, d.v)\
        """;
    assertThat(spark.rows(join)).hasToString("[[5,true]]");
  }

  @Test
  // anUpdateOfALenientSourceReplacesOnlyStaleVectors has the main cases of such an update.
  @Tag("slow")
  void anUpdateKeepsARequiredVectorIfTheNewTextGetsNone() {
    spark.sql(
        """
        CREATE TABLE vec.required_updates TBLPROPERTIES ('vicinal.embedding.v.mode' = 'lenient',
          'vicinal.embedding.v.source' = 'title', 'embedding.v.model' = 'all-MiniLM-L6-v2')
        AS SELECT id, 'Own' AS title, array_repeat(1F, 384) AS v FROM range(0, 2, 1, 1)\
        """);

    spark.sql("UPDATE vec.required_updates SET title = IF(id = 0, 'A pump', '')");

    assertEmbedded("required_updates", Map.of("A pump", 1L));
    assertThat(spark.rows("SELECT id FROM vec.required_updates WHERE v[0] = 1"))
        .hasToString("[[1]]");
  }

  @Test
  void tasksFillALenientSourceWithTheModelOfTheOption(@TempDir Path folder) throws Exception {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = endpoint.folder(folder).toString();
      spark.sql(
          """
          CREATE TABLE vec.hosted_texts
            (id BIGINT NOT NULL, title STRING, v ARRAY<FLOAT>, pad STRING)
          TBLPROPERTIES ('vector.v.dimension' = '3', 'vector.v.nullable' = 'true',
            'vicinal.embedding.v.source' = 'title', 'vicinal.embedding.v.mode' = 'lenient',
            'embedding.v.model' = '%s')\
          """
              .formatted(new FolderModel(model).model().name()));

      spark
          .sql(
              "SELECT id, 'A pump' AS title, CAST(NULL AS ARRAY<FLOAT>) AS v,"
                  + " repeat('x', 4000) AS pad FROM range(0, 300, 1, 1)")
          .writeTo("vec.hosted_texts")
          .option("embed-model", model)
          .option("write-buffer-megabytes", "1")
          .append();

      assertThat(spark.sql("SELECT id FROM vec.hosted_texts WHERE v IS NOT NULL").count())
          .isEqualTo(300);
    }
  }

  @Test
  // theNodeEmbedsTheTextsOfADirectoryThatLackVectors also has the node embed for segments.
  @Tag("slow")
  void theNodeEmbedsForTheSegmentsOfTasksWithAnotherModel(@TempDir Path folder) throws Exception {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String other = endpoint.folder(folder).toString();
      for (String mode : List.of("strict", "lenient")) {
        String name = mode + "_segments";
        create(name, mode);

        spark
            .sql(
                "SELECT id, 'A pump' AS title, IF(id = 0, array_repeat(1F, 384), NULL) AS v"
                    + " FROM range(0, 800, 1, 1)")
            .writeTo("vec." + name)
            .option("embed-model", other)
            .option("write-buffer-megabytes", "1")
            .append();

        assertEmbedded(name, Map.of("A pump", mode.equals("strict") ? 800L : 799L));
        assertThat(spark.rows("SELECT * FROM vec." + name + ".segments WHERE sealed")).isNotEmpty();
      }
    }
  }

  @Test
  void theNodeEmbedsTheTextsOfADirectoryThatLackVectors(@TempDir Path folder) {
    create("lenient_load", "lenient");
    spark
        .sql("SELECT 1L AS id, 'A pump' AS title, CAST(NULL AS ARRAY<FLOAT>) AS v")
        .write()
        .format("vicinal")
        .option("vector.v.dimension", 384)
        .option("vector.v.nullable", true)
        .mode("overwrite")
        .save(folder.toString());

    try (Warnings warnings = Warnings.of(DirectoryLoad.class)) {
      spark.sql("CALL vec.system.load('lenient_load', '" + folder + "')");
      assertThat(warnings.messages()).singleElement().asString().contains("a vector in 'v'");
    }

    assertEmbedded("lenient_load", Map.of("A pump", 1L));
  }

  @Test
  void refusesToLoadADirectoryOfAnotherModel(@TempDir Path folder) throws IOException {
    create("loaded_texts");
    spark
        .sql("SELECT 1L AS id, 'A pump' AS title, array_repeat(1F, 384) AS v")
        .write()
        .format("vicinal")
        .option("vector.v.dimension", 384)
        .option("vector.v.nullable", true)
        .mode("overwrite")
        .save(folder.toString());

    for (Map<String, String> named :
        List.of(
            Map.of("embedding.v.model", "other"),
            Map.of("sync.embed-into", "v", "sync.model", "other"))) {
      setProperties(folder, named);
      assertThatThrownBy(() -> spark.sql("CALL vec.system.load('loaded_texts', '" + folder + "')"))
          .hasMessageContaining("vectors of the model 'other'");
    }
  }

  @Test
  void aRepairWritesTheVectorsOfItsSourceOnlyToADirectory(@TempDir Path folder) throws IOException {
    create("repaired_texts");
    String row = "SELECT 1L AS id, 'A pump' AS title, array_repeat(1F, 384) AS v";
    spark
        .sql(row.replace("1F", "2F"))
        .write()
        .format("vicinal")
        .option("vector.v.nullable", true)
        .mode("overwrite")
        .save(folder.toString());
    setProperties(folder, Map.of("vicinal.embedding.v.source", "title", "embedding.v.model", "m"));

    assertThatThrownBy(() -> repair(row, "repaired_texts"))
        .hasStackTraceContaining("the source has the vectors 'v'");
    assertThat(repair(row, folder.toString())).isEqualTo(1);
    assertThat(repair(row, folder.toString())).isZero();
  }

  @Test
  void theNodeEmbedsForARepairWithAnotherModel(@TempDir Path folder) throws IOException {
    create("node_repair");
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      spark.sql(
          """
          CALL vec.system.verify("SELECT 1L AS id, 'A pump' AS title", 'node_repair',
            map('repair', 'true', 'embed-model', '%s'))\
          """
              .formatted(endpoint.folder(folder)));
    }

    assertEmbedded("node_repair", Map.of("A pump", 1L));
  }

  private long repair(String source, String target) {
    return spark
        .sql(
            "CALL vec.system.verify(\"%s\", '%s', map('repair', 'true'))".formatted(source, target))
        .first()
        .<Long>getAs("repaired");
  }

  /** Only a sync gives a directory such properties. */
  private static void setProperties(Path folder, Map<String, String> properties)
      throws IOException {
    Path file;
    try (Stream<Path> files = Files.walk(folder)) {
      file =
          files
              .filter(each -> each.getFileName().toString().startsWith("manifest-1-"))
              .findFirst()
              .orElseThrow();
    }
    DirectoryManifest old =
        DirectoryManifest.decode(ByteBuffer.wrap(Files.readAllBytes(file)), "test");
    CollectionSchema schema = old.spec().schema();
    CollectionSchema named = schema.withLayout(schema.layout().withProperties(properties));
    ByteBuffer encoded =
        new DirectoryManifest(old.spec().withSchema(named), old.segments()).encode();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    Files.write(file, bytes);
  }

  @Test
  @Tag("slow") // Loads the model in the node and in the tasks.
  void executorsBackfillAFieldThatGetsItsSource() throws IOException {
    spark.sql(
        """
        CREATE TABLE vec.backfilled (id BIGINT NOT NULL, title STRING, v ARRAY<FLOAT>)
        TBLPROPERTIES ('vector.v.dimension' = '384', 'vector.v.nullable' = 'true')\
        """);
    spark.sql(
        "INSERT INTO vec.backfilled VALUES (1, 'A pump', NULL), (2, 'A pump', NULL),"
            + " (3, 'Stocks fell', NULL), (4, ' ', NULL)");
    spark.sql(
        """
        ALTER TABLE vec.backfilled SET TBLPROPERTIES ('vicinal.embedding.v.source' = 'title',
          'embedding.v.model' = 'all-MiniLM-L6-v2', 'vicinal.embedding.v.backfill' = 'manual')\
        """);
    String call = "CALL vec.system.backfill('backfilled', 'V', map(%s))";
    double before = textsOfTheNode();

    assertThatThrownBy(() -> spark.sql(call.formatted("'rate', '0'")))
        .hasMessageContaining("'rate' = '0'");
    assertThat(spark.rows(call.formatted("'estimate', 'true'"))).hasToString("[[3,6,0,0,]]");
    assertThat(spark.rows("SHOW TBLPROPERTIES vec.backfilled").toString()).contains("incomplete");
    assertThat(spark.rows(call.formatted("'rate', '1000'"))).hasToString("[[3,6,3,0,]]");

    assertEmbedded("backfilled", Map.of("A pump", 2L, "Stocks fell", 1L));
    assertThat(textsOfTheNode()).isEqualTo(before);
    assertThat(spark.rows("SHOW TBLPROPERTIES vec.backfilled").toString())
        .doesNotContain("incomplete", "v.backfill");
  }

  @Test
  @Tag("slow") // Loads the model in the node and in the tasks.
  void aFailedBackfillGivesACompleteFieldBack() {
    spark.sql(
        """
        CREATE TABLE vec.returned (id BIGINT NOT NULL, title STRING, v ARRAY<FLOAT>)
        TBLPROPERTIES ('vector.v.dimension' = '384', 'vector.v.nullable' = 'true')\
        """);
    spark.sql("INSERT INTO vec.returned SELECT id, string(id), NULL FROM range(1000)");
    spark.sql(
        """
        ALTER TABLE vec.returned SET TBLPROPERTIES ('vicinal.embedding.v.source' = 'title',
          'embedding.v.model' = 'all-MiniLM-L6-v2', 'vicinal.embedding.v.mode' = 'lenient')\
        """);

    CompletableFuture<Void> call =
        CompletableFuture.runAsync(
            () -> spark.sql("CALL vec.system.backfill('returned', 'v', map('rate', '1'))"),
            task -> new Thread(task).start());
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          spark.session().sparkContext().cancelAllJobs();
          return call.isDone();
        });

    assertThatThrownBy(call::join).hasMessageContaining("cancelled");
    assertThat(spark.rows("SHOW TBLPROPERTIES vec.returned").toString())
        .doesNotContain("v.backfill");
  }

  private double textsOfTheNode() throws IOException {
    String name = "vicinal_embedded_texts_total ";
    return spark.metrics().stream()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private void create(String name) {
    create(name, "strict");
  }

  private void create(String name, String mode) {
    spark.sql(
        """
        CREATE TABLE vec.%s (id BIGINT NOT NULL, title STRING, v ARRAY<FLOAT>) TBLPROPERTIES (
          'vector.v.dimension' = '384', 'vector.v.nullable' = 'true',
          'vicinal.embedding.v.mode' = '%s',
          'vicinal.embedding.v.source' = 'title', 'embedding.v.model' = 'all-MiniLM-L6-v2')\
        """
            .formatted(name, mode));
  }

  private void assertEmbedded(String name, Map<String, Long> counts) {
    VectorCollection table = spark.database().collection(name);
    counts.forEach((text, count) -> {
      float first = table.embed("v", List.of(new TextQuery(text))).get(0).toArray()[0];
      String query =
          "SELECT id FROM vec.%s WHERE title = '%s' AND abs(v[0] - (%s)) < 1e-5"
              .formatted(name, text, first);
      assertThat(spark.sql(query).count()).as(text).isEqualTo(count);
    });
  }
}
