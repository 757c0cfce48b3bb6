package io.vicinal.spark.table;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Printable;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.KeptColumns;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.table.definition.Alteration;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.write.Evolution;
import io.vicinal.spark.write.Replacement;
import io.vicinal.spark.write.VicinalWriteBuilder;
import io.vicinal.spark.write.WriteDestination;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.DryRun;
import io.vicinal.spark.write.row.OnError;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@link WriteRules} have found out about a write that Spark does not tell a table.
 *
 * @param overwritten the records that go if it is an overwrite
 * @param merged its rows, if it adds columns to the table
 * @param query gives its rows, for an estimate of their number
 */
record PlannedWrite(
    Replacement overwritten,
    Optional<Dataset<Row>> merged,
    Optional<Supplier<Dataset<Row>>> query) {
  private static final Logger logger = LoggerFactory.getLogger(PlannedWrite.class);

  /** Of a stream, and of a job that needs no rule. */
  static final PlannedWrite NONE =
      new PlannedWrite(Replacement.ALL, Optional.empty(), Optional.empty());

  /** The builder of the write; refuses options that no rule has put into effect. */
  WriteBuilder builder(
      WriteDestination destination,
      LogicalWriteInfo info,
      CaseInsensitiveStringMap options,
      WriteSettings settings) {
    Optional<String> condition = TableOption.REPLACE_WHERE.find(options);
    if (condition.isPresent() && overwritten instanceof Replacement.All) {
      throw ForeignOptions.refusal(
          "replaceWhere",
          condition.get(),
          "expected a batch write in mode overwrite, in a session"
              + " that started with the connector's jar, and with"
              + " spark.sql.sources.partitionOverwriteMode set to static");
    }
    boolean merges = merged.isPresent() || TableOption.MERGE_SCHEMA.isTrue(options);
    StructType columns =
        merges ? info.schema() : SparkTypes.table(destination.collection().schema());
    Map<String, String> declared = TableProperties.inOptions(info.options());
    warnOfOtherSettings(destination.collection(), declared);
    return new VicinalWriteBuilder(
        destination,
        info,
        options,
        settings,
        overwritten,
        query,
        () -> evolve(destination, columns, declared, settings));
  }

  /**
   * Columns are added before rows are staged, and stay if others write meanwhile. So the rows of a
   * job are checked first, and one that would fail the job never alters the table.
   */
  Evolution evolve(
      WriteDestination destination,
      StructType columns,
      Map<String, String> declared,
      WriteSettings settings) {
    CollectionHandle planned = destination.collection();
    StructType known = SparkTypes.table(planned.schema());
    if (Arrays.stream(columns.fieldNames())
        .allMatch(name -> ColumnNames.find(known, name).isPresent())) {
      if (!declared.isEmpty()) {
        // Refuses those that contradict the table.
        new Alteration(planned.spec()).merge(columns, declared, Dimensions.NONE);
        DryRun.checkColumns(columns, planned.spec());
      }
      return Evolution.NONE;
    }
    CollectionHandle collection =
        CollectionHandle.of(planned.connection(), planned.name(), planned.pinned().openToRead());
    Dimensions dimensions = merged.map(Dimensions::in).orElse(Dimensions.NONE);
    Function<CollectionSpec, Alteration> merge =
        present -> {
          // The rows have the names of before.
          Optional<String> changed =
              KeptColumns.firstChanged(collection.schema(), present.schema());
          if (changed.isPresent()) {
            throw KeptColumns.changed(collection.name(), changed.get());
          }
          Alteration wider = new Alteration(present);
          wider.merge(columns, declared, dimensions);
          return wider;
        };
    Alteration alteration = merge.apply(collection.spec());
    DryRun.checkColumns(columns, alteration.result());
    if (merged.isPresent()) {
      Dataset<Row> rows = Dimensions.unobserved(merged.get());
      if (settings.onError() instanceof OnError.Fail) {
        DryRun.run(rows, alteration.result());
      } else {
        DryRun.runQuery(rows);
      }
    }
    return new AddedColumns(destination, collection, alteration, merge);
  }

  private static void warnOfOtherSettings(CollectionHandle table, Map<String, String> declared) {
    Map<String, String> present = table.schema().layout().properties();
    declared.forEach((key, value) -> {
      if (TableSettings.isSetting(key) && !value.equals(present.get(key))) {
        logger.warn(
            "option '{}' has no effect on the existing table {}; set it by ALTER TABLE",
            Printable.of(key),
            Printable.of(table.name()));
      }
    });
  }
}
