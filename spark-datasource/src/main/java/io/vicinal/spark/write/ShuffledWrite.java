package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.spark.columns.ColumnNames;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.RowOrdering;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * A write whose rows are shuffled by shard or by document, and sorted by their keys.
 *
 * <p>Rows come out of a shuffle in any order, and of those with one id the last wins. So they are
 * sorted by all columns that have an order, and the same one wins in each attempt. Only rows of one
 * id are compared by more than that.
 *
 * @param write what the tasks do
 * @param schema of the collection
 * @param columns the columns of the rows that come
 * @param unit what the rows are shuffled by
 * @param requiredNumPartitions a multiple of the shards
 */
record ShuffledWrite(
    MeteredWrite write,
    CollectionSchema schema,
    StructType columns,
    Unit unit,
    int requiredNumPartitions)
    implements MeteredWrite, RequiresDistributionAndOrdering {

  /** Either way, rows with one key meet in one task. */
  enum Unit {
    /** A task has rows of one shard, and so fills a segment with its buffer. Needs a catalog. */
    SHARD,
    /** A task has all chunks of its documents. */
    DOCUMENT
  }

  @Override
  public Distribution requiredDistribution() {
    return Distributions.clustered(
        switch (unit) {
          case SHARD -> byShard();
          case DOCUMENT -> byDocument();
        });
  }

  private Expression[] byShard() {
    // Rows that lack the column of the partition key are all of one shard.
    List<String> key =
        schema
            .partitionKey()
            .filter(column -> ColumnNames.find(columns, column).isPresent())
            .map(List::of)
            .orElse(schema.key().names());
    return new Expression[] {ShuffleKeyFunction.call(key, requiredNumPartitions)};
  }

  private Expression[] byDocument() {
    return DocumentKey.of(schema).ofDocuments().names().stream()
        .map(name -> Expressions.column(ColumnNames.quoted(name)))
        .toArray(Expression[]::new);
  }

  @Override
  public SortOrder[] requiredOrdering() {
    Stream<String> ordered =
        Arrays.stream(columns.fields())
            .filter(column -> RowOrdering.isOrderable(column.dataType()))
            .map(StructField::name);
    return Stream.concat(schema.key().names().stream(), ordered)
        .distinct()
        .map(name -> Expressions.column(ColumnNames.quoted(name)))
        .map(column -> Expressions.sort(column, SortDirection.ASCENDING))
        .toArray(SortOrder[]::new);
  }

  @Override
  public String description() {
    return write.description() + ", shuffled by " + unit.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public BatchWrite toBatch() {
    return write.toBatch();
  }

  @Override
  public StreamingWrite toStreaming() {
    return write.toStreaming();
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return write.supportedCustomMetrics();
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return write.reportDriverMetrics();
  }

  @Override
  public String toString() {
    return description();
  }
}
