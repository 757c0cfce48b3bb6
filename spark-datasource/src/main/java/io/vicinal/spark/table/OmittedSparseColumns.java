package io.vicinal.spark.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SparseField;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Seqs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Assignment;
import org.apache.spark.sql.catalyst.plans.logical.InsertAction;
import org.apache.spark.sql.catalyst.plans.logical.InsertStarAction;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeAction;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.StructType;

/**
 * Gives nulls to the sparse columns that a write leaves out, also by position and by {@code INSERT
 * *}. So a writer goes on when its table begins to {@linkplain SparseColumns show} them.
 */
final class OmittedSparseColumns {
  private OmittedSparseColumns() {}

  /**
   * The resolved query of a write, with all sparse columns.
   *
   * @param merges whether it may have more columns than the table
   */
  static LogicalPlan filled(V2WriteCommand write, VicinalTable table, boolean merges) {
    CollectionSchema schema = table.collection().schema();
    LogicalPlan query = write.query();
    if (!table.showsSparseFields()) {
      return query;
    }
    List<String> omitted =
        write.isByName()
            ? table.collection().sparseFieldsBeyond(query.schema())
            : byPosition(schema, query.schema(), merges);
    if (omitted.isEmpty()) {
      return query;
    }
    table.collection().warnOfOmitted(omitted);

    List<NamedExpression> columns = new ArrayList<>(Seqs.toList(query.output()));
    List<String> order = schema.layout().order();
    for (int place = 0; place < order.size(); place++) {
      if (omitted.contains(order.get(place))) {
        columns.add(
            Math.min(place, columns.size()),
            Aliases.of(new Literal(null, SparseVectors.TYPE), order.get(place)));
      }
    }
    return new Project(Seqs.of(columns), query);
  }

  /** All or none. Where the number of columns cannot tell, their types do. */
  private static List<String> byPosition(
      CollectionSchema schema, StructType given, boolean merges) {
    List<String> order = schema.layout().order();
    List<String> sparse = schema.sparseFields().stream().map(SparseField::name).toList();
    if (given.length() < order.size()) {
      return given.length() < order.size() - sparse.size() ? List.of() : sparse;
    }
    Stream<DataType> types =
        sparse.stream().map(name -> given.fields()[order.indexOf(name)].dataType());
    return !merges || types.allMatch(type -> type instanceof NullType || SparseVectors.fits(type))
        ? List.of()
        : sparse;
  }

  /** Whether a MERGE has to wait for its source, to see if that has the sparse columns. */
  static boolean mayBeIn(MergeIntoTable merge, VicinalTable target) {
    return target.showsSparseFields()
        && !target.collection().schema().sparseFields().isEmpty()
        && Seqs.toList(merge.notMatchedActions()).stream()
            .anyMatch(InsertStarAction.class::isInstance);
  }

  /** A MERGE with a resolved source, whose {@code INSERT *} names the other columns. */
  static MergeIntoTable leftOut(MergeIntoTable merge, VicinalTable target) {
    CollectionSchema schema = target.collection().schema();
    List<String> omitted = target.collection().sparseFieldsBeyond(merge.sourceTable().schema());
    if (omitted.isEmpty()) {
      return merge;
    }
    List<Assignment> assignments =
        schema.layout().order().stream()
            .filter(name -> !omitted.contains(name))
            .map(name ->
                new Assignment(UnresolvedAttribute.quoted(name), UnresolvedAttribute.quoted(name)))
            .toList();
    List<MergeAction> actions = new ArrayList<>(Seqs.toList(merge.notMatchedActions()));
    actions.replaceAll(action ->
        action instanceof InsertStarAction
            ? new InsertAction(action.condition(), Seqs.of(assignments))
            : action);
    return (MergeIntoTable) CaseClasses.with(merge, "notMatchedActions", Seqs.of(actions));
  }
}
