package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.protocol.AggregateJson;
import io.vicinal.protocol.AggregateJson.Kind;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.spark.columns.SparkTypes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.expressions.aggregate.AggregateFunc;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.aggregate.Count;
import org.apache.spark.sql.connector.expressions.aggregate.CountStar;
import org.apache.spark.sql.connector.expressions.aggregate.Max;
import org.apache.spark.sql.connector.expressions.aggregate.Min;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/** Counts, least and greatest values: a row of each shard, and Spark combines these. */
record AggregateScan(VicinalScan records, List<AggregateJson> aggregates) implements NodeScan {
  /** The aggregates as the store's, if it computes all of them. */
  static Optional<List<AggregateJson>> translate(Aggregation wanted, CollectionSchema schema) {
    AggregateFunc[] functions = wanted.aggregateExpressions();
    List<AggregateJson> translated =
        Arrays.stream(functions).flatMap(each -> translate(each, schema).stream()).toList();
    return wanted.groupByExpressions().length == 0
            && !translated.isEmpty()
            && translated.size() <= FlightScanRequest.MAX_TERMS
            && translated.size() == functions.length
        ? Optional.of(translated)
        : Optional.empty();
  }

  private static Optional<AggregateJson> translate(
      AggregateFunc function, CollectionSchema schema) {
    PredicateTranslation fields = new PredicateTranslation(schema);
    if (function instanceof CountStar) {
      return Optional.of(new AggregateJson(Kind.COUNT, null));
    }
    if (function instanceof Count count && !count.isDistinct()) {
      return fields.isNeverNull(count.column())
          ? Optional.of(new AggregateJson(Kind.COUNT, null))
          : of(
              Kind.COUNT,
              StoredField.of(count.column(), schema)
                  .filter(StoredField::isColumn)
                  .map(field -> field.reference().name())
                  // Its column would have the name of that of count(*).
                  .filter(name -> !name.equals("*")));
    }
    if (function instanceof Min min) {
      return of(Kind.MIN, fields.orderedColumn(min.column()));
    }
    return function instanceof Max max
        ? of(Kind.MAX, fields.orderedColumn(max.column()))
        : Optional.empty();
  }

  private static Optional<AggregateJson> of(Kind function, Optional<String> column) {
    return column.map(name -> new AggregateJson(function, name));
  }

  @Override
  public StructType readSchema() {
    StructType columns = new StructType();
    for (AggregateJson aggregate : aggregates) {
      columns = columns.add(aggregate.column(), type(aggregate));
    }
    return CharVarcharUtils.replaceCharVarcharWithStringInSchema(columns);
  }

  private DataType type(AggregateJson aggregate) {
    return aggregate.function() == Kind.COUNT
        ? DataTypes.LongType
        : SparkTypes.table(records.collection().schema()).apply(aggregate.field()).dataType();
  }

  @Override
  public InputPartition[] planInputPartitions() {
    return ShardPartition.of(
        records.collection().plan(remote -> remote.planAggregates(records.filter(), aggregates)));
  }

  @Override
  public String description() {
    return records.description()
        + ", aggregates of each shard: "
        + aggregates.stream().map(AggregateJson::column).toList();
  }
}
