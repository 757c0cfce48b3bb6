package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.KeyColumn;
import io.vicinal.spark.columns.ScannedColumn;
import io.vicinal.spark.write.AtomicWrite;
import io.vicinal.spark.write.Evolution;
import io.vicinal.spark.write.PreparedWrite;
import io.vicinal.spark.write.Replacement;
import io.vicinal.spark.write.WriteDestination;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperation.Command;
import org.apache.spark.sql.connector.write.SupportsDelta;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * UPDATE, MERGE, and a DELETE whose condition is left to Spark: it reads the records, and writes
 * what changes in one commit.
 *
 * @param preparation see {@link PreparedWrite}
 */
record RowChanges(
    VicinalTable table, Command command, Function<WriteDestination, Evolution> preparation)
    implements SupportsDelta {
  RowChanges {
    List<String> sparse = table.collection().sparseFieldsBeyond(table.shown());
    if (command != Command.DELETE && !sparse.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          command
              + " of collection '"
              + table.collection().name()
              + "' would lose the vectors of "
              + sparse
              + ", which its table does not show; set the catalog's option 'sparse-vectors' to"
              + " 'shown', and on PySpark 3.5 also"
              + " --conf spark.sql.extensions=io.vicinal.spark.VicinalSparkExtensions");
    }
  }

  @Override
  public NamedReference[] rowId() {
    return new NamedReference[] {
      Expressions.column(KeyColumn.of(table.collection().schema()).name())
    };
  }

  @Override
  public NamedReference[] requiredMetadataAttributes() {
    return scanned()
        .map(column -> Expressions.column(ColumnNames.quoted(column.name())))
        .toArray(NamedReference[]::new);
  }

  private Stream<ScannedColumn> scanned() {
    return command == Command.DELETE
        ? Stream.empty()
        : ScannedColumn.allOf(table.collection().schema()).stream();
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return table.newScanBuilderOfNodes(options);
  }

  @Override
  public DeltaWriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    return new DeltaWriteBuilder() {
      @Override
      public DeltaWrite build() {
        WriteDestination destination = new WriteDestination(table.collection());
        AtomicWrite write =
            AtomicWrite.of(
                destination,
                table
                    .writeSettings(info)
                    .forUpdates(scanned().map(ScannedColumn::original).toList()),
                info,
                table.defaults(),
                Replacement.NONE);
        return PreparedWrite.ofChanges(
            () -> preparation.apply(destination),
            command == Command.DELETE ? write.asDelete() : write);
      }
    };
  }
}
