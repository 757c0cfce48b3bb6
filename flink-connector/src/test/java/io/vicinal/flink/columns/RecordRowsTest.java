package io.vicinal.flink.columns;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.junit.jupiter.api.Test;

/** Checks what a lookup does when a new connection finds other columns. */
final class RecordRowsTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 1, Metric.DOT)),
          List.of(new Attribute("n", ScalarType.INT32), new Attribute("unread", ScalarType.INT32)));

  private final RecordRows rows =
      RowReader.of(
              new TableColumns(
                  List.of(
                      new TableColumns.Column("id", new BigIntType()),
                      new TableColumns.Column("n", new IntType())),
                  List.of("id"),
                  Map.of()))
          .open(SCHEMA);

  private void readAfter(SchemaChange... changes) {
    rows.requireReadable(SchemaChange.applyAll(SCHEMA, List.of(changes)));
  }

  @Test
  void refusesOnlyChangesOfTheColumnsThatItReads() {
    assertThatCode(
            () -> readAfter(new SchemaChange.Drop("unread"), new SchemaChange.Rename("v", "w")))
        .doesNotThrowAnyException();
    for (SchemaChange change :
        List.of(
            new SchemaChange.Drop("n"),
            new SchemaChange.Rename("n", "m"),
            new SchemaChange.Widen("n", ScalarType.INT64))) {
      assertThatThrownBy(() -> readAfter(change))
          .hasMessageContaining("Cannot read column 'n' INT");
    }
  }
}
