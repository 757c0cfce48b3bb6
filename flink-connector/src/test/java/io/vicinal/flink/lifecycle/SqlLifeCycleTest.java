package io.vicinal.flink.lifecycle;

import io.vicinal.flink.SmallCluster;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Takes the table sink through a {@link LifeCycle}, with each guarantee and each kind of key. */
final class SqlLifeCycleTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  static Stream<TableSink> sinks() {
    return Stream.of(
            new TableSink("at-least-once", true),
            new TableSink("exactly-once", false),
            new TableSink("at-least-once", false),
            new TableSink("exactly-once", true))
        .limit(Sample.of(2, 4));
  }

  @ParameterizedTest
  @MethodSource("sinks")
  void endsEqualToItsSourceOrNamesARemedy(TableSink sink, @TempDir Path folder) throws Exception {
    LifeCycle.run(sink, folder);
  }

  /** Without deletes, the table has no {@code PRIMARY KEY}. */
  record TableSink(String guarantee, boolean deletes) implements SinkUnderTest {
    @Override
    public boolean capturesDatabase() {
      return false;
    }

    @Override
    public JobClient start(
        ModelTable table,
        DataStream<Integer> positions,
        int parallelism,
        Map<String, String> options) {
      StreamTableEnvironment sql =
          StreamTableEnvironment.create(positions.getExecutionEnvironment());
      DataStream<Row> rows =
          positions.map(TableSink::row, Types.ROW(Types.LONG, Types.MAP(Types.STRING, Types.LONG)));
      Schema.Builder columns =
          Schema.newBuilder().column("f0", "BIGINT NOT NULL").column("v", "ARRAY<FLOAT>");
      if (deletes) {
        Schema keyed =
            Schema.newBuilder()
                .column("f0", "BIGINT NOT NULL")
                .column("f1", "MAP<STRING, BIGINT>")
                .primaryKey("f0")
                .build();
        sql.createTemporaryView(
            "changes", sql.fromChangelogStream(rows, keyed, ChangelogMode.upsert()));
        columns.primaryKey("f0");
      } else {
        sql.createTemporaryView("changes", rows);
        options.put("primary-key", "f0");
      }
      StringBuilder select = new StringBuilder("SELECT f0, ARRAY[1, 1]");
      for (ModelTable.Field field : table.fields()) {
        columns.column(field.name(), "BIGINT");
        select.append(
            ", CAST(f1['%s'] AS %s)".formatted(field.name(), field.wide() ? "BIGINT" : "INT"));
      }
      TableDescriptor.Builder mirror =
          TableDescriptor.forConnector("vicinal")
              .schema(columns.build())
              .option("collection", LifeCycle.ALIAS)
              .option("sink.parallelism", String.valueOf(parallelism))
              .option("sink.delivery-guarantee", guarantee)
              .option("sink.transactional-id", "life");
      options.forEach(mirror::option);
      return sql.sqlQuery(select + " FROM changes")
          .executeInsert(mirror.build())
          .getJobClient()
          .orElseThrow();
    }

    private static Row row(int position) {
      ModelTable.Change change = ModelTable.changeAt(position);
      return Row.ofKind(
          change.deleted() ? RowKind.DELETE : RowKind.INSERT, change.key(), change.values());
    }
  }
}
