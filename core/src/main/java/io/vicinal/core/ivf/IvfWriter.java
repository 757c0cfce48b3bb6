package io.vicinal.core.ivf;

import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.quantization.PackedMatrix;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Builds an {@link IvfFile} in memory that does not grow with the column. For one caller. The file
 * does not depend on the threads that help.
 *
 * <p>It reads the vectors in their order, and writes the list and the code of each to a scratch
 * file. The codes are then sorted by list, and each list is divided into cells.
 */
final class IvfWriter {
  /** Of the buffer of codes. */
  static final int MOST_BUFFER_BYTES = 24 << 20;

  /** Of the vectors that are assigned together. */
  private static final int BATCH_BYTES = 4 << 20;

  /** With fewer rows in a batch, each group of lists gets too few to fill the tiles. */
  private static final int LEAST_BATCH = 256;

  /** Batches for each thread between two writes of codes: the threads wait for the last one. */
  private static final int BATCHES_PER_THREAD = 4;

  /** What the centroids take at the peak, in copies of their floats. */
  private static final int CENTROID_COPIES = 3;

  private static final long SEED = 1;

  private final DenseColumn column;
  private final BuildOptions options;
  private final int bufferBytes;
  private final CodeSpace space;

  IvfWriter(DenseColumn column, BuildOptions options, int bufferBytes) {
    this.column = column;
    this.options = options;
    this.bufferBytes = bufferBytes;
    this.space = CodeSpace.around(column, SEED);
  }

  /** The most heap that writing so many vectors takes. */
  static long memoryBytes(int dimension, int vectors) {
    int bits = CodeSpace.bits(dimension);
    long floats = (long) vectors * bits * Float.BYTES;
    long centroids = (long) ListTraining.lists(vectors, bits) * bits * Float.BYTES;
    long codes = (long) vectors * RowCode.longs(bits) * Long.BYTES;
    long training = Math.min(floats, ListTraining.MOST_BYTES);
    long buffer = Math.min(codes, MOST_BUFFER_BYTES);
    long sorting = buffer + buffer / RowCode.longs(bits);
    return CENTROID_COPIES * centroids + Math.max(training, sorting);
  }

  void write(IndexOutput output, String extension) {
    try (ScratchFile codes = output.scratch(extension)) {
      ListTable table = encode(codes.output());
      codes.finish();
      output.write(
          extension,
          (directory, name, owner) -> {
            try (ChecksummedOutput file =
                ChecksummedOutput.createFramed(
                    directory, name, IvfFile.header(owner, output.revision()))) {
              IvfFile.writeHead(file, column.size(), space, table);
              writeRows(codes, table, output, file);
              file.finish();
            }
          });
    }
  }

  /** Writes the codes by slot, the slots by ordinal, and the cells if the readers know cells. */
  private void writeRows(
      ScratchFile codes, ListTable table, IndexOutput output, ChecksummedOutput file) {
    int rows = column.size();
    int longs = RowCode.longs(space.bits());
    try (DistributionSort byList =
            new DistributionSort(rows, longs, bufferBytes, n -> output.scratch("part-" + n));
        DistributionSort slots =
            new DistributionSort(rows, 1, bufferBytes / longs, n -> output.scratch("slots-" + n))) {
      distribute(codes, table, byList);
      AtomicInteger slot = new AtomicInteger();
      Consumer<long[]> append =
          code -> {
            options.beforeRow().run();
            file.putLongs(code, 0, longs);
            slots.put(RowCode.ordinal(code, longs), slot.getAndIncrement());
          };
      boolean hasCells = output.revision() != IndexRevision.INITIAL;
      CellDivision division = new CellDivision(table, space.bits(), options.work(), append);
      byList.drain(hasCells ? division::add : append);
      slots.drain(each -> file.putInt((int) each[0]));
      if (hasCells) {
        IvfFile.writeCells(file, division.cellCodes());
      }
    }
  }

  /** Learns the lists, and writes the list and the code of each row. */
  private ListTable encode(ChecksummedOutput codes) {
    List<ListTraining.Group> groups = new ListTraining(space, column, options).run();
    float[][] centroids =
        groups.stream().flatMap(group -> Arrays.stream(group.lists())).toArray(float[][]::new);
    PackedMatrix matrix = round(centroids);
    int[] sizes = new int[centroids.length];
    if (column.size() > 0) {
      ListAssignment assignment = new ListAssignment(groups, centroids);
      encodeRows(assignment, centroids, sizes, codes);
    }
    float[] squaredLengths = new float[centroids.length];
    for (int list = 0; list < centroids.length; list++) {
      squaredLengths[list] = (float) MetricDistance.squaredLength(centroids[list], 0, space.bits());
    }
    return new ListTable(matrix, squaredLengths, sizes);
  }

  /** Encodes the rows in waves of batches, and counts those of each list in {@code sizes}. */
  private void encodeRows(
      ListAssignment assignment, float[][] centroids, int[] sizes, ChecksummedOutput output) {
    int batches = BATCHES_PER_THREAD * options.work().threads();
    int batch =
        Math.min(
            BATCH_BYTES / Float.BYTES / space.bits(),
            Math.max(LEAST_BATCH, column.size() / batches + 1));
    int longs = RowCode.longs(space.bits());
    int[] lists = new int[Math.min(column.size(), batches * batch)];
    long[] codes = new long[lists.length * longs];
    for (int done = 0; done < column.size(); done += lists.length) {
      int first = done;
      int count = Math.min(lists.length, column.size() - first);
      options
          .work()
          .eachShare(
              count,
              batch,
              (from, to) -> {
                options.beforeRow().run();
                List<float[]> vectors =
                    IntStream.range(first + from, first + to)
                        .mapToObj(ordinal -> space.read(column.vectors(), ordinal))
                        .toList();
                System.arraycopy(assignment.assign(vectors), 0, lists, from, to - from);
                long[] code = new long[longs];
                for (int i = from; i < to; i++) {
                  RowCode.encode(first + i, vectors.get(i - from), centroids[lists[i]], code);
                  System.arraycopy(code, 0, codes, i * longs, longs);
                }
              });
      for (int i = 0; i < count; i++) {
        sizes[lists[i]]++;
        output.putInt(lists[i]);
        output.putLongs(codes, i * longs, longs);
      }
    }
  }

  /** Packs centroids, and changes them to the short floats that searches will see. */
  private PackedMatrix round(float[][] centroids) {
    int bits = space.bits();
    float[] columns = new float[centroids.length * bits];
    for (int list = 0; list < centroids.length; list++) {
      System.arraycopy(centroids[list], 0, columns, list * bits, bits);
    }
    PackedMatrix matrix = PackedMatrix.ofColumns(columns, bits);
    for (int list = 0; list < centroids.length; list++) {
      for (int i = 0; i < bits; i++) {
        centroids[list][i] = matrix.get(i, list);
      }
    }
    return matrix;
  }

  /** Places the codes list after list, and within a list by ordinal. */
  private void distribute(ScratchFile codes, ListTable table, DistributionSort sort) {
    options.beforeRow().run();
    int[] taken = new int[table.lists()];
    long[] code = new long[RowCode.longs(space.bits())];
    try (ChecksummedInput input = codes.open()) {
      for (int ordinal = 0; ordinal < column.size(); ordinal++) {
        int list = input.getInt();
        input.getLongs(code, 0, code.length);
        sort.put(table.firstSlot(list) + taken[list]++, code);
      }
      input.finish();
    }
  }
}
