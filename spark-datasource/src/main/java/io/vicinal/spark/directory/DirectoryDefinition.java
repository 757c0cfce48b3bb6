package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.table.definition.Declaration;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.NumberArrays;
import io.vicinal.spark.table.definition.TableDefinition;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;

/**
 * Defines a directory that is written whole.
 *
 * @param properties those among the options of the write
 */
record DirectoryDefinition(String path, Dataset<Row> rows, Map<String, String> properties) {
  /** A specification has one; nothing asks for it. */
  private static final String NAME = "directory";

  /** Keeps the key and the properties that still fit, as an overwrite of a table does. */
  CollectionSpec replacing(Optional<CollectionSpec> earlier) {
    CollectionSpec spec = declared(earlier);
    return earlier
        .map(former -> spec.withSchema(TextDefaults.addedTo(spec.schema(), former.schema())))
        .orElseGet(() -> TextDefaults.addedTo(spec));
  }

  private CollectionSpec declared(Optional<CollectionSpec> earlier) {
    StructType columns = rows.schema().asNullable();
    Dimensions dimensions = Dimensions.in(rows);
    if (earlier.isEmpty()) {
      return TableDefinition.toSpec(
          NAME, NumberArrays.asVectors(columns, properties.keySet()), properties, dimensions);
    }
    Map<String, String> declared = new HashMap<>(properties);
    if (WantedTable.keyIn(properties).isEmpty() && isKeyedById(earlier.get().schema())) {
      requireUniqueIds(earlier.get().schema().key());
      declared.put(PrimaryKey.PROPERTY, CollectionSchema.ID);
    }
    return new Declaration(NAME, columns, declared, false).toSpecLike(earlier.get(), dimensions);
  }

  /** Rows of another schema have the default key if they bring it, or lack the earlier one. */
  private boolean isKeyedById(CollectionSchema earlier) {
    Predicate<String> isGiven = name -> ColumnNames.find(rows.schema(), name).isPresent();
    return isGiven.test(CollectionSchema.ID)
        && (ColumnNames.find(SparkTypes.table(earlier), CollectionSchema.ID).isEmpty()
            || !earlier.key().names().stream().allMatch(isGiven));
  }

  private void requireUniqueIds(PrimaryKey earlier) {
    Column id =
        functions.col(ColumnNames.find(rows.schema(), CollectionSchema.ID).orElseThrow().name());
    List<Row> repeated =
        Dimensions.unobserved(rows)
            .where(id.isNotNull())
            .groupBy(id)
            .count()
            .where("count > 1")
            .takeAsList(1);
    if (!repeated.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot overwrite directory %s: its key would change from %s to [id], and several rows"
                  + " have the id %s. Set the option 'primary-key' to columns that identify a row")
              .formatted(path, earlier.names(), Printable.of(repeated.get(0).get(0).toString())));
    }
  }
}
