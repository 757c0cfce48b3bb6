package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterText;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.TaskSlots;
import io.vicinal.spark.ivf.IvfSettings;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.index.IndexSettings;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Settings of k-NN joins: of the session, and among the options of a table. */
public final class NearestSettings {
  /** Whether NEAREST BY joins are taken over; true unless set. */
  public static final String ENABLED = "spark.vicinal.nearestBy.enabled";

  /** How many tasks share a join that executors compute; one for each slot unless set. */
  public static final String TASKS = "spark.vicinal.nearestBy.tasks";

  /**
   * The most memory, in MiB, of a task for queries and their neighbours; 64, or 512 for IVF, unless
   * set.
   */
  public static final String BLOCK = "spark.vicinal.nearestBy.blockMegabytes";

  /**
   * The segments or IVF lists, in MiB, up to which a task searches all of them. Unless it is set,
   * it is 1024, and a task reads more lists where that is cheaper.
   */
  public static final String BROADCAST = "spark.vicinal.nearestBy.broadcastMegabytes";

  /** The recall of approximate joins without a stored index; 0.95 unless set, and 1 for exact. */
  public static final String RECALL_TARGET = "spark.vicinal.nearestBy.recallTarget";

  private static final int MAX_BATCH_ROWS = 1 << 16;
  private static final int MAX_STREAMS = 1 << 10;

  private NearestSettings() {}

  static boolean isEnabled(SQLConf session) {
    String text = session.getConfString(ENABLED, "true").trim();
    if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
      return text.equalsIgnoreCase("true");
    }
    throw invalid(ENABLED, text, "true or false");
  }

  /** The tasks of a join whose larger side has about so many rows. */
  static int tasks(SparkSession session, OptionalDouble rows) {

    boolean isSet = session.sessionState().conf().contains("spark.sql.leafNodeDefaultParallelism");
    int least = Spark40.parallelism(session);
    return positive(
        session.sessionState().conf(),
        TASKS,
        isSet ? least : Math.max(least, TaskSlots.of(session).forEstimate(rows)));
  }

  static int blockMegabytes(SQLConf session, JoinStrategy strategy) {
    // A query of an IVF join meets few targets, so it takes more queries to pay for reading all.
    return positive(session, BLOCK, strategy.isCalibrated() ? 512 : 64);
  }

  static OptionalLong shardBytes(SQLConf session) {
    return session.contains(BROADCAST)
        ? OptionalLong.of(broadcastBytes(session))
        : OptionalLong.empty();
  }

  static long broadcastBytes(SQLConf session) {
    return (long) positive(session, BROADCAST, IvfSettings.USUAL_SHARD_MEGABYTES) << 20;
  }

  /**
   * For a join that searches no stored index: its own, that of the targets' read or vector field,
   * or the session's. It is 1 for an exact join, and where an ef is given, which says nothing about
   * lists.
   */
  static double recallTarget(NearestJoin join) {
    NearestSpec spec = join.parts().spec();
    Optional<Double> ofField = Optional.empty();
    for (LogicalPlan read : Seqs.toList(join.targets().collectLeaves())) {
      Optional<TargetIndex> index = IndexAccess.index(read);
      if (index.isPresent()) {
        spec = withEffort(spec, index.get().options());
        ofField = ofField.or(() -> recallTarget(index.get(), read));
      }
    }
    return spec.ef() != null || spec.mode() == SearchMode.EXACT
        ? 1
        : Objects.requireNonNullElse(
            spec.recallTarget(), ofField.orElse(recallTarget(join.conf())));
  }

  /** The highest of the vector fields that are read. */
  private static Optional<Double> recallTarget(TargetIndex index, LogicalPlan read) {
    return Seqs.toList(read.output()).stream()
        .flatMap(column -> index.schema().findVectorField(column.name()).stream())
        .flatMap(field -> field.recallTarget().stream())
        .map(SearchEffort.RecallTarget::recall)
        .max(Double::compare);
  }

  private static double recallTarget(SQLConf session) {
    String text = session.getConfString(RECALL_TARGET, "0.95").trim();
    double recall = text.matches("[0-9]*\\.?[0-9]+") ? Double.parseDouble(text) : 0;
    if (recall != 1 && (recall < 0.5 || recall > 0.999)) {
      throw invalid(RECALL_TARGET, text, "a number from 0.5 to 0.999, or 1 for exact joins");
    }
    return recall;
  }

  /** How the index of a join is searched. */
  static IndexSettings search(IndexAccess.Open access) {
    CaseInsensitiveStringMap options = access.index().options();
    return new IndexSettings(
        access.field(),
        ArrowColumns.of(
            access.index().schema(),
            DataTypes.createStructType(
                access.parts().brought().stream()
                    .map(each -> DataTypes.createStructField(each.name(), each.dataType(), true))
                    .toList())),
        access.index().filter().map(FilterText::toSql).orElse(null),
        TableOption.NEAREST_BATCH_ROWS.findPositive(options, MAX_BATCH_ROWS).orElseThrow(),
        TableOption.NEAREST_AUDIT.findPositive(options, Integer.MAX_VALUE).orElse(0));
  }

  /**
   * What a join wants, with the effort that the options of its table ask for unless it says one.
   */
  static NearestSpec withEffort(NearestSpec spec, CaseInsensitiveStringMap options) {
    if (spec.ef() != null || spec.recallTarget() != null) {
      return spec;
    }
    return TableOption.NEAREST_EF
        .findPositive(options, SearchRequest.MAX_K)
        .map(spec::withEf)
        .or(() -> TableOption.NEAREST_RECALL.findNumber(options).map(spec::withRecallTarget))
        .orElse(spec);
  }

  /** How many tasks probe each node, if the options say so. */
  static Optional<Integer> streams(CaseInsensitiveStringMap options) {
    return TableOption.NEAREST_STREAMS.findPositive(options, MAX_STREAMS);
  }

  private static int positive(SQLConf session, String key, int fallback) {
    String text = session.getConfString(key, Integer.toString(fallback)).trim();
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw invalid(key, text, "a whole number from 1 to 999999999");
    }
    return Integer.parseInt(text);
  }

  private static VicinalException invalid(String key, String text, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "setting " + key + " is '" + text + "'; expected " + expected);
  }
}
