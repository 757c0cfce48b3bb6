package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.functions.Components;
import io.vicinal.spark.functions.NearestFirst;
import io.vicinal.spark.functions.VectorType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.connector.expressions.Cast;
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
 * <p>A search finds no record that lacks the vector. To Spark its distance is null, which comes
 * first or last, so each shard adds as many of these records as the limit allows.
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
        .flatMap(metric ->
            of(records, metric, vectors[0], vectors[1])
                .or(() -> of(records, metric, vectors[1], vectors[0])));
  }

  private static Optional<NodeScan> of(
      VicinalScan records, Metric metric, Expression column, Expression constant) {
    CollectionSchema schema = records.collection().schema();
    return new PredicateTranslation(schema)
        .vectorField(uncast(column))
        .filter(field -> field.metric() == metric)
        .flatMap(
            field -> query(constant, field).map(query -> new SearchScan(records, field, query)))
        .filter(scan ->
            scan.withoutVector()
                .map(filter -> FilterBinding.isAccepted(filter, schema))
                .orElse(true))
        .map(NodeScan.class::cast);
  }

  /** The components of a vector field are float32, whatever is declared: such a cast is exact. */
  private static Expression uncast(Expression vector) {
    return vector instanceof Cast cast && VectorType.of(cast.dataType()).isPresent()
        ? uncast(cast.expression())
        : vector;
  }

  /** A vector that the store would refuse is left to Spark, and to its nulls, NaNs and errors. */
  private static Optional<DenseVector> query(Expression constant, VectorField field) {
    if (!(constant instanceof Literal<?> literal) || literal.value() == null) {
      return Optional.empty();
    }
    return VectorType.of(literal.dataType())
        .map(type -> Components.of(literal.value(), type, field.metric()))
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
    List<InputPartition> parts = new ArrayList<>();
    parts.add(new SearchPartition(records.collection().pinned(), search()));
    withoutVector()
        .map(filter -> new ScanRequest(Optional.of(filter), records.projection(), records.limit()))
        .map(request ->
            ShardPartition.of(records.collection().plan(remote -> remote.planScan(request))))
        .ifPresent(shards -> parts.addAll(List.of(shards)));
    return parts.toArray(InputPartition[]::new);
  }

  /** The filter of the records that are read and lack the vector; empty if none can. */
  private Optional<Filter> withoutVector() {
    Filter absent = new Filter.IsNull(FieldReference.of(field.name()));
    List<Filter> conjuncts =
        new ArrayList<>(
            records
                .filter()
                .map(read -> read instanceof Filter.And all ? all.operands() : List.of(read))
                .orElse(List.of()));
    if (!field.nullable() || conjuncts.contains(new Filter.Not(absent))) {
      return Optional.empty();
    }
    conjuncts.add(absent);
    return Optional.of(conjuncts.size() == 1 ? absent : new Filter.And(conjuncts));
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
