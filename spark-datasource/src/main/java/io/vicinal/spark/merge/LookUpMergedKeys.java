package io.vicinal.spark.merge;

import io.vicinal.api.CollectionSchema;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.QuerySide;
import io.vicinal.spark.read.FilterTemplate;
import io.vicinal.spark.read.RecordLookup;
import io.vicinal.spark.read.VicinalScan;
import io.vicinal.spark.read.VicinalScanBuilder;
import io.vicinal.spark.table.VicinalTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.plans.Inner$;
import org.apache.spark.sql.catalyst.plans.LeftAnti$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Replaces the join of a MERGE by a {@link KeyLookup} if its condition names the whole primary key.
 *
 * <p>Spark would scan the table for a source of one row. A filter of the source's keys would avoid
 * that, but would compute the source twice, and a key that only the second time has would seem to
 * be new. A lookup reads each row once, whatever their number. It cannot find the records that no
 * row names, so a MERGE with {@code WHEN NOT MATCHED BY SOURCE} keeps its outer join.
 */
public final class LookUpMergedKeys extends Rule<LogicalPlan> {
  /** The rule; it has no state. */
  public LookUpMergedKeys() {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (!(plan instanceof V2WriteCommand write
            && write.table() instanceof DataSourceV2Relation target)
        || readsItsOwnWrites(write, target)) {
      return plan;
    }
    return collectionOf(target)
        .map(written ->
            plan.transformUp(
                Functions.<LogicalPlan, Join>partial(
                    Join.class, join -> lookUp(join, written).orElse(join))))
        .orElse(plan);
  }

  /**
   * The batches of a direct append are visible at once, so later lookups would find them. Spark 4.2
   * has a command of its own for the append of a MERGE, without options.
   */
  private static boolean readsItsOwnWrites(V2WriteCommand write, DataSourceV2Relation target) {
    CaseInsensitiveStringMap options =
        write instanceof AppendData append
            ? new CaseInsensitiveStringMap(Conversions.toJava(append.writeOptions()))
            : target.options();
    return target.table() instanceof VicinalTable table && table.appendsDirectly(options);
  }

  private static Optional<CollectionHandle> collectionOf(DataSourceV2Relation relation) {
    Table table =
        relation.table() instanceof RowLevelOperationTable changed
            ? changed.table()
            : relation.table();
    return table instanceof VicinalTable own ? Optional.of(own.collection()) : Optional.empty();
  }

  /** A MERGE that only inserts is an anti join of its source; any other has its table first. */
  private static Optional<LogicalPlan> lookUp(Join join, CollectionHandle written) {
    boolean onlyInserts = join.joinType().equals(LeftAnti$.MODULE$);
    Expression condition = Conversions.toJava(join.condition()).orElse(Literal.TrueLiteral());
    if (!(onlyInserts || List.of(Inner$.MODULE$, RightOuter$.MODULE$).contains(join.joinType()))
        || !TargetSide.isPlain(condition)) {
      return Optional.empty();
    }
    LogicalPlan source = onlyInserts ? join.left() : join.right();
    return TargetSide.of(onlyInserts ? join.right() : join.left())
        .filter(side -> onlyInserts || side.relation().table() instanceof RowLevelOperationTable)
        .filter(side ->
            collectionOf(side.relation())
                .map(CollectionHandle::pinned)
                .equals(Optional.of(written.pinned())))
        .map(side -> side.filtered(condition))
        .flatMap(side ->
            keys(side, source, written.schema())
                .map(keys -> joined(join, side, lookup(side, source, keys))));
  }

  /** An equality for each column of the key, if the conditions have one and the store takes it. */
  private static Optional<List<Expression>> keys(
      TargetSide side, LogicalPlan source, CollectionSchema schema) {
    QuerySide rows = new QuerySide(Seqs.copyOf(source.output()));
    List<Expression> keys = new ArrayList<>();
    for (String name : schema.key().names()) {
      side.conditions().stream()
          .filter(EqualTo.class::isInstance)
          .map(EqualTo.class::cast)
          .flatMap(equal -> Stream.of(equal, new EqualTo(equal.right(), equal.left())))
          .filter(equal ->
              isColumn(equal.left(), name)
                  && !rows.isUsedBy(equal.left())
                  && rows.gives(equal.right()))
          .filter(equal -> new FilterTemplate(equal, rows, schema).obstacle().isEmpty())
          .findFirst()
          .ifPresent(keys::add);
    }
    return keys.size() == schema.key().names().size() ? Optional.of(keys) : Optional.empty();
  }

  /** Keys are matched by their bytes, which rules out floats and casts that may round. */
  private static boolean isColumn(Expression expression, String name) {
    if (expression instanceof Cast cast) {
      return cast.dataType() instanceof IntegralType && isColumn(cast.child(), name);
    }
    return expression instanceof Attribute column
        && column.name().equals(name)
        && !List.of(DataTypes.FloatType, DataTypes.DoubleType).contains(column.dataType());
  }

  private static LogicalPlan lookup(TargetSide side, LogicalPlan source, List<Expression> keys) {
    List<Attribute> columns = side.needed();
    DataSourceV2Relation relation = side.relation();
    VicinalScanBuilder scan =
        (VicinalScanBuilder) ((SupportsRead) relation.table()).newScanBuilder(relation.options());
    scan.pruneColumns(DataTypeUtils.fromAttributes(Seqs.of(columns)));
    return new KeyLookup(
        source,
        Seqs.of(keys),
        Seqs.concat(columns, List.of(side.number())),
        RecordLookup.of((VicinalScan) scan.build()),
        side.values().containsValue(side.number()));
  }

  /** What the join returns, from the rows with their records. */
  private static LogicalPlan joined(Join join, TargetSide side, LogicalPlan lookup) {
    Expression matches =
        Conjunctions.join(
            Stream.concat(Stream.of(new IsNotNull(side.number())), side.conditions().stream())
                .toList());
    if (join.joinType().equals(LeftAnti$.MODULE$)) {
      Expression isNew = new Not(new EqualNullSafe(matches, Literal.TrueLiteral()));
      return new Project(Seqs.of(Seqs.toList(join.output())), new Filter(isNew, lookup));
    }
    boolean isInner = join.joinType().equals(Inner$.MODULE$);
    List<NamedExpression> columns = new ArrayList<>();
    for (Attribute column : Seqs.toList(join.left().output())) {
      Expression value = side.valueOf(column);
      columns.add(
          Aliases.as(
              isInner ? value : new If(matches, value, new Literal(null, value.dataType())),
              column));
    }
    columns.addAll(Seqs.toList(join.right().output()));
    return new Project(Seqs.of(columns), isInner ? new Filter(matches, lookup) : lookup);
  }
}
