package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.functions.Components;
import io.vicinal.spark.functions.NearestFirst;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.types.StructType;

/**
 * {@code ORDER BY} a distance from a constant vector, with a limit, as one search. Spark orders the
 * neighbours once more.
 *
 * @param records with the limit
 */
record SearchScan(VicinalScan records, VectorField field, DenseVector query)
    implements NodeScan, SupportsReportStatistics {
  /** 16 MiB of vectors: all neighbours come in one batch, before which the node is silent. */
  private static final long MAX_COMPONENTS = 1 << 22;

  private static final String OFF = "off";

  /** The first of some records in an order, if they are what a search finds. */
  static Optional<NodeScan> of(VicinalScan records, List<SortOrder> orders) {
    if (orders.size() != 1
        || records.limit().orElseThrow() > SearchRequest.MAX_K
        || records.mostComponents() > MAX_COMPONENTS
        || choice(records).equals(OFF)) {
      return Optional.empty();
    }
    Expression[] vectors = orders.get(0).expression().children();
    return NearestFirst.metric(orders.get(0))
        .flatMap(
            metric ->
                of(records, metric, vectors[0], vectors[1])
                    .or(() -> of(records, metric, vectors[1], vectors[0])));
  }

  private static Optional<NodeScan> of(
      VicinalScan records, Metric metric, Expression column, Expression constant) {
    CollectionSchema schema = records.collection().schema();
    return PredicateTranslation.column(column)
        .flatMap(schema::findVectorField)
        .filter(field -> field.metric() == metric)
        .flatMap(
            field -> query(constant, field).map(query -> new SearchScan(records, field, query)));
  }

  /** A vector that the store would refuse is left to Spark, and to its nulls, NaNs and errors. */
  private static Optional<DenseVector> query(Expression constant, VectorField field) {
    if (!(constant instanceof Literal<?> literal && literal.value() instanceof ArrayData array)) {
      return Optional.empty();
    }
    return Optional.ofNullable(Components.of(array, field.metric()))
        .filter(components -> components.length == field.dimension() && areFinite(components))
        .map(DenseVector::of);
  }

  private static boolean areFinite(float[] components) {
    return IntStream.range(0, components.length).allMatch(i -> Float.isFinite(components[i]));
  }

  @Override
  public StructType readSchema() {
    return records.columns();
  }

  @Override
  public InputPartition[] planInputPartitions() {
    return new InputPartition[] {new SearchPartition(records.collection().name(), search())};
  }

  private SearchRequest search() {
    SearchRequest nearest =
        SearchRequest.nearest(field.name(), query, (int) records.limit().orElseThrow())
            .returning(records.projection())
            .in(mode());
    SearchRequest filtered = records.filter().map(nearest::where).orElse(nearest);
    return TableOption.NEAREST_EF
        .findPositive(records.options(), SearchRequest.MAX_K)
        .map(filtered::withEf)
        .orElse(filtered);
  }

  /** SQL promises exact results, so it is for the read to say that it does without. */
  private SearchMode mode() {
    return SearchMode.valueOf(choice(records).toUpperCase(Locale.ROOT));
  }

  private static String choice(VicinalScan records) {
    return TableOption.ORDER_BY_SEARCH.choose(
        records.options(), List.of("exact", "approximate", OFF));
  }

  @Override
  public Statistics estimateStatistics() {
    return records.estimateStatistics();
  }

  @Override
  public String description() {
    return records.source()
        + (", " + mode() + " search by " + field.metric()).toLowerCase(Locale.ROOT)
        + (" distance in " + field.name() + ", k = " + records.limit().orElseThrow());
  }
}
