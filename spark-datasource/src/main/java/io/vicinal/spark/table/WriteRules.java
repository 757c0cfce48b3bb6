package io.vicinal.spark.table;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.MllibVectors;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.SparkRelease;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.write.WholeDocuments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.SparkSessionExtensions;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The rules of Spark's analysis by which a write may have columns that its table lacks, and MLlib's
 * vectors for arrays or the reverse.
 *
 * <p>Spark fits a query to its table as soon as both are resolved, before any rule of an extension
 * is asked. So this takes three steps:
 *
 * <ol>
 *   <li>{@link Deferral} makes the target a table that accepts any columns.
 *   <li>Once the query is resolved, the target becomes the real table again, with the added columns
 *       and the query's types of vectors. Spark then fits the query as ever.
 *   <li>After resolution, {@link WritePlanning} tells the table the rest.
 * </ol>
 */
public final class WriteRules {
  private static final String TABLE = "table";
  private static final Set<SparkSessionExtensions> EXTENDED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private WriteRules() {}

  /**
   * Adds the rules to a session.
   *
   * @param catalog the class of the catalogs whose tables they are for
   */
  public static void inject(SparkSessionExtensions extensions, Class<?> catalog) {
    // Spark applies an extension twice if it both finds it and is told of it.
    if (!EXTENDED.add(extensions)) {
      return;
    }
    extensions.injectResolutionRule(Functions.of(session -> new Adapt()));
    Deferral.inject(extensions, catalog);
    extensions.injectPostHocResolutionRule(Functions.of(MergePlanning::new));
    extensions.injectPostHocResolutionRule(Functions.of(WritePlanning::new));
  }

  /** Whether a session has the rules, and so all of the connector's extensions. */
  public static boolean areIn(SparkSession session) {
    return Seqs.toList(session.sessionState().analyzer().extendedResolutionRules()).stream()
        .anyMatch(Adapt.class::isInstance);
  }

  /** The options of a write, of its relation and of its table. */
  static CaseInsensitiveStringMap options(
      V2WriteCommand write, DataSourceV2Relation relation, VicinalTable table) {
    Map<String, String> given = new HashMap<>(relation.options().asCaseSensitiveMap());
    if (CaseClasses.field((LogicalPlan) write, "writeOptions").orElse(null)
        instanceof scala.collection.Map<?, ?> own) {
      Conversions.toJava(own).forEach((name, value) -> given.put((String) name, (String) value));
    }
    return TableOption.merge(table.defaults(), new CaseInsensitiveStringMap(given));
  }

  private static final class Adapt extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      return plan.resolveOperatorsUp(
          Functions.<LogicalPlan, LogicalPlan>partial(LogicalPlan.class, Adapt::adapt));
    }

    private static LogicalPlan adapt(LogicalPlan plan) {
      if (plan instanceof MergeIntoTable merge) {
        return MergeAnalysis.resumed(merge);
      }
      if (!(plan instanceof V2WriteCommand write
          && write.table() instanceof DataSourceV2Relation relation
          && relation.table() instanceof Deferred deferred
          && write.query().resolved())) {
        return plan;
      }
      VicinalTable table = deferred.table();
      boolean evolves = CaseClasses.field(plan, "withSchemaEvolution").equals(Optional.of(true));
      CaseInsensitiveStringMap options = options(write, relation, table);
      boolean merges = evolves || TableOption.MERGE_SCHEMA.isTrue(options);
      LogicalPlan query = OmittedSparseColumns.filled(write, table, merges);
      if (write.isByName()) {
        WholeDocuments.refuseByName(table.collection().schema(), query.schema());
      } else {
        WholeDocuments.refuseByPosition(table.collection().schema(), query.schema());
      }
      StructField[] given = query.schema().fields();
      if (TableOption.OVERWRITE_SCHEMA.isTrue(options)
          && !hasColumns(write, given, relation.schema())) {
        throw ForeignOptions.refusal(
            "overwriteSchema",
            "true",
            "the rows have other columns than the table, use saveAsTable in mode overwrite");
      }
      List<Attribute> columns = new ArrayList<>(Seqs.toList(relation.output()));
      for (int i = 0; i < given.length; i++) {
        int place = write.isByName() ? placeOf(given[i], relation.schema()) : i;
        if (place < relation.output().size()) {
          columns.set(place, taking(given[i].dataType(), columns.get(place), table));
        } else if (merges) {
          StructType added = DataTypes.createStructType(List.of(given[i])).asNullable();
          columns.addAll(Seqs.toList(DataTypeUtils.toAttributes(added)));
        }
      }
      LogicalPlan target =
          CaseClasses.with(relation, TABLE, new WriteTarget(table, PlannedWrite.NONE));
      LogicalPlan adapted =
          CaseClasses.with(plan, TABLE, CaseClasses.with(target, "output", Seqs.of(columns)));
      if (write.isByName() && !SparkRelease.running().isAtLeast("4.1")) {
        query = withNulls(query, columns);
      }
      adapted = CaseClasses.with(adapted, "query", query);
      // Spark's own evolution would add the columns at once, also for a job that then fails.
      return evolves ? CaseClasses.with(adapted, "withSchemaEvolution", false) : adapted;
    }

    /** Fills the columns that a query leaves out, as Spark does since 4.1, unless it has others. */
    private static LogicalPlan withNulls(LogicalPlan query, List<Attribute> columns) {
      List<Alias> missing =
          columns.stream()
              .filter(column -> ColumnNames.find(query.schema(), column.name()).isEmpty())
              .map(column -> Aliases.of(new Literal(null, column.dataType()), column.name()))
              .toList();
      boolean fills =
          !missing.isEmpty()
              && query.output().size() + missing.size() == columns.size()
              && query.conf().useNullsForMissingDefaultColumnValues();
      return fills ? new Project(Seqs.concat(Seqs.toList(query.output()), missing), query) : query;
    }

    private static boolean hasColumns(V2WriteCommand write, StructField[] given, StructType table) {
      for (int i = 0; i < given.length; i++) {
        int place = write.isByName() ? placeOf(given[i], table) : i;
        if (place >= table.length()
            || !StoredTypes.takes(table.fields()[place].dataType(), given[i].dataType())) {
          return false;
        }
      }
      return given.length == table.length();
    }

    private static int placeOf(StructField given, StructType table) {
      return ColumnNames.find(table, given.name())
          .map(column -> table.fieldIndex(column.name()))
          .orElse(table.length());
    }

    /**
     * Spark casts MLlib's vectors to nothing else, and nothing to them; tasks read either. It would
     * cast the two arrays of a sparse vector by their position.
     */
    private static Attribute taking(DataType given, Attribute column, VicinalTable table) {
      if (table.collection().schema().findSparseField(column.name()).isPresent()
          && SparseVectors.fits(given)) {
        return column.withDataType(given);
      }
      if (table.collection().schema().findVectorField(column.name()).isEmpty()) {
        return column;
      }
      if (MllibVectors.isVector(given)) {
        return column.withDataType(given);
      }
      return MllibVectors.isVector(column.dataType())
          ? column.withDataType(SparkTypes.VECTOR)
          : column;
    }
  }
}
