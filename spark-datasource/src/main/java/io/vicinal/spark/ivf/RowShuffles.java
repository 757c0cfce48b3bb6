package io.vicinal.spark.ivf;

import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.FlatIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.spark.HashPartitioner;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.ShuffledRDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.RowOrdering;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.execution.UnsafeExternalRowSorter;
import org.apache.spark.sql.execution.UnsafeRowSerializer;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.util.collection.unsafe.sort.PrefixComparators;
import scala.Tuple2;
import scala.collection.immutable.Seq;
import scala.reflect.ClassTag;

/** Spark SQL's shuffle and external sort, for stages that are planned while a query runs. */
final class RowShuffles {
  private static final ClassTag<InternalRow> ROWS = ClassTag.apply(InternalRow.class);

  private RowShuffles() {}

  /**
   * Moves rows to partitions. The rows of one task keep their order.
   *
   * @param addressed each the number of a partition, and a binary row that is not reused
   */
  static JavaRDD<InternalRow> shuffle(
      JavaRDD<Tuple2<Integer, InternalRow>> addressed, int columns, int partitions) {
    ShuffledRDD<Integer, InternalRow, InternalRow> shuffled =
        new ShuffledRDD<>(
            addressed.rdd(),
            new HashPartitioner(partitions),
            ClassTag.apply(Integer.class),
            ROWS,
            ROWS);
    return shuffled
        .setSerializer(new UnsafeRowSerializer(columns, null))
        .toJavaRDD()
        .map(Tuple2::_2);
  }

  /**
   * Sorts the binary rows of a task, on disk if need be.
   *
   * @param prefix a number to sort by first
   * @param ties the columns to sort by where that is equal
   */
  static Iterator<InternalRow> sort(
      Iterator<InternalRow> rows,
      Seq<Attribute> columns,
      ToLongFunction<InternalRow> prefix,
      List<Attribute> ties)
      throws IOException {
    UnsafeExternalRowSorter sorter = sorter(columns, prefix, ties);
    while (rows.hasNext()) {
      sorter.insertRow((UnsafeRow) rows.next());
    }
    return Conversions.toJava(sorter.sort());
  }

  /**
   * The rows of a computation, and then those that it has put aside on its way. These wait in
   * execution memory, or on disk.
   */
  static Iterator<InternalRow> withAside(
      Seq<Attribute> columns, Function<Consumer<InternalRow>, Iterator<InternalRow>> computation) {
    try {
      UnsafeExternalRowSorter aside = sorter(columns, row -> 0, List.of());
      List<Supplier<Iterator<InternalRow>>> both =
          List.of(() -> computation.apply(row -> insert(row, aside)), () -> sorted(aside));
      return new FlatIterator<>(both.iterator(), Supplier::get);
    } catch (IOException e) {
      throw new UncheckedIOException("k-NN join: cannot put rows aside", e);
    }
  }

  private static void insert(InternalRow row, UnsafeExternalRowSorter sorter) {
    try {
      sorter.insertRow((UnsafeRow) row);
    } catch (IOException e) {
      throw new UncheckedIOException("k-NN join: cannot spill rows", e);
    }
  }

  private static Iterator<InternalRow> sorted(UnsafeExternalRowSorter sorter) {
    try {
      return Conversions.toJava(sorter.sort());
    } catch (IOException e) {
      throw new UncheckedIOException("k-NN join: cannot read spilled rows", e);
    }
  }

  private static UnsafeExternalRowSorter sorter(
      Seq<Attribute> columns, ToLongFunction<InternalRow> prefix, List<Attribute> ties)
      throws IOException {
    return UnsafeExternalRowSorter.create(
        DataTypeUtils.fromAttributes(columns),
        RowOrdering.create(Plans.ascending(ties), columns),
        PrefixComparators.LONG,
        new UnsafeExternalRowSorter.PrefixComputer() {
          private final Prefix result = new Prefix();

          @Override
          public Prefix computePrefix(InternalRow row) {
            result.value = prefix.applyAsLong(row);
            return result;
          }
        },
        SparkEnv.get().memoryManager().pageSizeBytes(),
        /* canUseRadixSort= */ ties.isEmpty());
  }

  /** Some columns, and then a new one. */
  static Seq<Attribute> append(Seq<Attribute> columns, String name, DataType type) {
    Attribute added = DataTypeUtils.toAttribute(DataTypes.createStructField(name, type, true));
    return Seqs.concat(Seqs.toList(columns), List.of(added));
  }
}
