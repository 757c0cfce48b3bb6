package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.server.Node;
import io.vicinal.spark.write.StagingWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(SparkFixture.Extension.class)
final class PartitionedTableTest {
  private final SparkFixture spark;
  private final SparkSession session;

  PartitionedTableTest(SparkFixture spark) {
    this.spark = spark;
    this.session = spark.interpretingSession();
  }

  private void create(String table) {
    session.sql(
        """
        CREATE TABLE %s (id BIGINT, v ARRAY<FLOAT>, tenant INT) PARTITIONED BY (TENANT)
        TBLPROPERTIES ('vector.v.dimension' = '1', 'vector.v.metric' = 'l2', 'shards' = '3',
          'vector.v.hnsw.m' = '4', 'vector.v.hnsw.ef-construction' = '4')\
        """
            .formatted(table));
  }

  private Dataset<Row> points(int count, String tenant) {
    return session
        .range(count)
        .selectExpr("id", "array(float(id)) v", "int(" + tenant + ") tenant");
  }

  private List<String> rows(String query) {
    return session.sql(query).collectAsList().stream().map(row -> row.mkString(" ")).toList();
  }

  @Test
  void mergeThatChangesTheTenantIsAnUpdateInTheChangeFeed() {
    create("vec.renters");
    points(4, "id").write().insertInto("vec.renters");
    spark.database().collection("renters").createSnapshot("a", Optional.empty());
    session.sql(
        """
        MERGE INTO vec.renters t USING (SELECT id FROM range(3)) s ON t.id = s.id
        WHEN MATCHED AND s.id = 2 THEN DELETE
        WHEN MATCHED THEN UPDATE SET tenant = 1 - tenant\
        """);
    spark.database().collection("renters").createSnapshot("b", Optional.empty());

    assertThat(rows("SELECT id, tenant FROM vec.renters"))
        .containsExactlyInAnyOrder("0 1", "1 0", "3 3");
    assertThat(rows("SELECT id FROM vec.renters WHERE tenant = 1")).containsExactly("0");
    assertThat(
            rows("SELECT id, tenant, _change_type FROM vicinal_changes('vec.renters', 'a', 'b')"))
        .containsExactlyInAnyOrder(
            "0 0 update_preimage",
            "0 1 update_postimage",
            "1 1 update_preimage",
            "1 0 update_postimage",
            "2 2 delete");
  }

  @Test
  // loadsADirectoryWithoutThePartitionKey also loads segments into a partitioned table.
  @Tag("slow")
  void bulkLoadsMoveRecords(@TempDir Path folder) throws Exception {
    int count = StagingWriter.MOST_PLAIN_ROWS + 4;
    create("vec.tenants_bulk");
    points(count, "nullif(id % 4, 0)")
        .writeTo("vec.tenants_bulk")
        .option("distribution-mode", "hash")
        .append();
    String path = folder.resolve("moved").toString();
    points(count - 2, "7")
        .write()
        .format("vicinal")
        .options(
            Map.of(
                "partitionKey",
                "tenant",
                "shards",
                "3",
                "vector.v.metric",
                "l2",
                "vector.v.hnsw.m",
                "4",
                "vector.v.hnsw.ef-construction",
                "4"))
        .save(path);
    spark.sql("CALL vec.system.load('tenants_bulk', '" + path + "')").collectAsList();

    assertThat(rows("SELECT tenant, count(*) FROM vec.tenants_bulk GROUP BY tenant"))
        .containsExactlyInAnyOrder("7 " + (count - 2), "2 1", "3 1");
  }

  @Test
  void loadsADirectoryWithoutThePartitionKey(@TempDir Path folder) {
    create("vec.tenants_loaded");
    String path = folder.resolve("by-id").toString();
    points(30, "id % 10")
        .write()
        .format("vicinal")
        .options(Map.of("shards", "3", "vector.v.metric", "l2"))
        .save(path);

    spark.sql("CALL vec.system.load('tenants_loaded', '" + path + "')").collectAsList();

    assertThat(rows("SELECT count(*) FROM vec.tenants_loaded")).containsExactly("30");
    assertThat(rows("SELECT id FROM vec.tenants_loaded WHERE tenant = 4"))
        .containsExactlyInAnyOrder("4", "14", "24");
  }

  @Test
  void overwritesKeepThePartitionKeyAndNeverTakeAPartitionForTheTable() {
    create("vec.tenants_kept");
    points(4, "id")
        .withColumn("more", functions.lit(1))
        .write()
        .mode("overwrite")
        .saveAsTable("vec.tenants_kept");
    session.sql("INSERT INTO vec.tenants_kept PARTITION (tenant = 9) VALUES (0, array(1f), 1)");

    assertThat(rows("SHOW CREATE TABLE vec.tenants_kept").get(0))
        .contains("PARTITIONED BY (tenant)");
    session.sql(
        "INSERT OVERWRITE vec.tenants_kept PARTITION (tenant = 1) VALUES (5, array(1f), 1)");
    session.conf().set("spark.sql.sources.partitionOverwriteMode", "dynamic");
    assertThatThrownBy(
            () -> session.sql("INSERT OVERWRITE vec.tenants_kept VALUES (5, array(1f), 1, 1)"))
        .hasMessageContainingAll(
            "dynamic overwrite",
            "spark.sql.sources.partitionOverwriteMode",
            "REPLACE WHERE tenant IN");
    assertThatThrownBy(() ->
            session.sql("ALTER TABLE vec.tenants_kept SET TBLPROPERTIES ('partition-key' = 'id')"))
        .hasMessageContaining("the partition key 'id'");
    assertThat(rows("SELECT id, tenant FROM vec.tenants_kept"))
        .containsExactlyInAnyOrder("0 9", "5 1", "2 2", "3 3");

    session.sql(
        "INSERT INTO vec.tenants_kept REPLACE WHERE tenant IN (1, 2) VALUES (6, array(1f), 1, 1)");
    assertThat(rows("SELECT id, tenant FROM vec.tenants_kept"))
        .containsExactlyInAnyOrder("0 9", "6 1", "3 3");
  }

  @Test
  void filtersOfAJoinsRowsUseTheIndexOfTheirAttribute(@TempDir Path data) {
    // The indexes of other tests come and go on the shared node.
    try (Node node = Node.start(SparkFixture.configuration(data))) {
      session.conf().set("spark.sql.catalog.unindexed", VicinalCatalog.class.getName());
      session.conf().set("spark.sql.catalog.unindexed.uri", node.flightUri());
      create("unindexed.tenants");
      points(3000, "id % 30").write().insertInto("unindexed.tenants");
      points(30, "29 - id").createOrReplaceTempView("q");
      assertThat(node.budget().used(MemoryPart.ATTRIBUTES)).isZero();

      List<String> found =
          rows(
              """
              SELECT count(*), count_if(n.id % 30 = q.tenant) FROM q,
              LATERAL vector_search('unindexed.tenants', q.v, 2, filter => 'tenant = q.tenant') n\
              """);

      assertThat(found).containsExactly("60 60");
      assertThat(node.budget().used(MemoryPart.ATTRIBUTES)).isPositive();
    }
  }

  @Test
  void directoryHasASegmentForEachShardOfAPartitionKeyInItsPrimaryKey(@TempDir Path folder)
      throws IOException {
    points(60, "id % 10")
        .write()
        .format("vicinal")
        .options(Map.of("primary-key", "tenant,id", "partition-key", "tenant", "shards", "2"))
        .option("vector.v.metric", "l2")
        .save(folder.resolve("rows").toString());

    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(file -> file.endsWith(SegmentFiles.ROWS))).hasSize(2);
    }
  }
}
