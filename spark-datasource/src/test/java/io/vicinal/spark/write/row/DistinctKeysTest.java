package io.vicinal.spark.write.row;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Test;

final class DistinctKeysTest {
  private static final StructType COLUMNS =
      new StructType().add("doc", "bigint").add("n", "int").add("v", SparkTypes.VECTOR);

  private final CollectionSchema schema =
      new WantedTable(
              "chunks",
              COLUMNS,
              Map.of("primary-key", "doc, n", "partition-key", "doc", "vector.v.dimension", "1"),
              Dimensions.NONE)
          .create()
          .schema();
  private final DistinctKeys keys = new DistinctKeys("chunks", schema, COLUMNS);

  /** Spark reuses its row, too. */
  private final GenericInternalRow row = new GenericInternalRow(COLUMNS.size());

  @Test
  void findsOneRepeatedKeyAmongMoreThanAnIdSampleHolds() {
    for (int i = 0; i < 4_500_000; i++) {
      add(i / 3, i % 3);
    }
    assertThatThrownBy(() -> add(1_499_999, 2)).hasMessageContaining("key [1499999,2]");
  }

  private void add(long doc, int number) {
    row.update(0, doc);
    row.update(1, number);
    keys.add(row, RecordId.of("[" + doc + "," + number + "]"));
  }
}
