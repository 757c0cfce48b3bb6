package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Seqs;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.Dependency;
import org.apache.spark.InterruptibleIterator;
import org.apache.spark.NarrowDependency;
import org.apache.spark.Partition;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.rdd.DeterministicLevel;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import scala.Enumeration;
import scala.collection.immutable.Seq;
import scala.reflect.ClassTag;

/** The rows of a k-NN join: a partition for each {@link Cell}. */
public final class CellRdd extends RDD<InternalRow> {
  private static final long serialVersionUID = 1L;
  private static final ClassTag<InternalRow> ROWS = ClassTag.apply(InternalRow.class);

  private final RDD<InternalRow> queries;
  private final RDD<InternalRow> targets;
  private final transient List<Share> shares;
  private final Work work;

  /** What a task does. */
  public interface Work extends Serializable {
    /** The rows that come of a cell. */
    Iterator<InternalRow> rows(Cell cell);

    /** Whether another attempt of a task may find other rows in the same cell. */
    default boolean isIndeterminate() {
      return false;
    }
  }

  /** The partitions {@code from} to {@code to − 1} of one side. */
  public record Span(int from, int to) {
    /** One of so many about equal spans of all partitions. */
    public static Span part(int part, int parts, RDD<?> side) {
      long all = side.getNumPartitions();
      return new Span((int) (all * part / parts), (int) (all * (part + 1) / parts));
    }

    private List<Partition> of(RDD<?> side) {
      return List.of(Arrays.copyOfRange(side.partitions(), from, to));
    }
  }

  /** What one task reads of each side. */
  public record Share(Span queries, Span targets) {}

  private record Pair(int index, List<Partition> queries, List<Partition> targets)
      implements Partition {
    private static final long serialVersionUID = 1L;
  }

  /** A task for each share. */
  public CellRdd(
      RDD<InternalRow> queries, RDD<InternalRow> targets, List<Share> shares, Work work) {
    super(queries.context(), dependencies(queries, targets, shares), ROWS);
    this.queries = queries;
    this.targets = targets;
    this.shares = shares;
    this.work = work;
  }

  /** A task for each pair of a part of the queries and a part of the targets. */
  public static CellRdd grid(
      RDD<InternalRow> queries,
      int queryParts,
      RDD<InternalRow> targets,
      int targetParts,
      Work work) {
    List<Share> shares = new ArrayList<>();
    for (int i = 0; i < queryParts; i++) {
      for (int j = 0; j < targetParts; j++) {
        shares.add(
            new Share(Span.part(i, queryParts, queries), Span.part(j, targetParts, targets)));
      }
    }
    return new CellRdd(queries, targets, shares, work);
  }

  /** So many partitions without a row, for targets that are in an index. */
  public static RDD<InternalRow> noRows(SparkContext spark, int partitions) {
    return spark.parallelize(Seqs.<InternalRow>of(), partitions, ROWS);
  }

  /** Spark runs a task near the first side that has a place: the targets, if they are divided. */
  private static Seq<Dependency<?>> dependencies(
      RDD<InternalRow> queries, RDD<InternalRow> targets, List<Share> shares) {
    Dependency<?> onQueries = new Parent(queries, shares.stream().map(Share::queries).toList());
    Dependency<?> onTargets = new Parent(targets, shares.stream().map(Share::targets).toList());
    boolean divided = shares.stream().anyMatch(share -> share.targets().from() > 0);
    return divided ? Seqs.of(onTargets, onQueries) : Seqs.of(onQueries, onTargets);
  }

  @Override
  public Partition[] getPartitions() {
    Partition[] pairs = new Partition[shares.size()];
    Arrays.setAll(
        pairs,
        i -> new Pair(i, shares.get(i).queries().of(queries), shares.get(i).targets().of(targets)));
    return pairs;
  }

  /** Spark must know: after a lost shuffle file it would mix the rows of two attempts. */
  @Override
  public Enumeration.Value getOutputDeterministicLevel() {
    return work.isIndeterminate()
        ? DeterministicLevel.INDETERMINATE()
        : super.getOutputDeterministicLevel();
  }

  @Override
  public scala.collection.Iterator<InternalRow> compute(Partition partition, TaskContext context) {
    Pair pair = (Pair) partition;
    Cell cell =
        new Cell(
            pair.queries().get(0).index(),
            rows(queries, pair.queries(), context),
            pair.targets().get(0).index(),
            () -> rows(targets, pair.targets(), context));
    return Conversions.toScala(work.rows(cell));
  }

  /** A task that is killed notices it at its next row, whatever the side is read from. */
  private static Iterator<InternalRow> rows(
      RDD<InternalRow> side, List<Partition> partitions, TaskContext context) {
    return new FlatIterator<>(
        partitions.iterator(),
        partition ->
            Conversions.toJava(
                new InterruptibleIterator<>(context, side.iterator(partition, context))));
  }

  /** One side. Only the scheduler asks for its spans, so tasks do not carry them. */
  private static final class Parent extends NarrowDependency<InternalRow> {
    private static final long serialVersionUID = 1L;

    private final transient List<Span> spans;

    Parent(RDD<InternalRow> side, List<Span> spans) {
      super(side);
      this.spans = spans;
    }

    @Override
    public Seq<Object> getParents(int partition) {
      Span span = spans.get(partition);
      return Seqs.<Object>of(IntStream.range(span.from(), span.to()).boxed().toList());
    }
  }
}
