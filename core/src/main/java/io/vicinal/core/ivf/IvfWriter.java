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
 * Builds an {@link IvfFile} in memory that does not grow with the column. For one thread.
 *
 * <p>It reads the vectors in their order, and writes the list and the code of each to a scratch
 * file. The codes are then sorted by list, and each list is divided into cells.
 */
final class IvfWriter {
  /** Of the buffer of codes. */
  static final int MOST_BUFFER_BYTES = 24 << 20;

  /** Of the vectors that are assigned together. */
  private static final int BATCH_BYTES = 4 << 20;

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
      CellDivision division = new CellDivision(table, space.bits(), append);
      byList.drain(hasCells ? division::add : append);
      slots.drain(each -> file.putInt((int) each[0]));
      if (hasCells) {
        IvfFile.writeCells(file, division.cellCodes());
      }
    }
  }

  /** Learns the lists, and writes the list and the code of each row. */
  private ListTable encode(ChecksummedOutput codes) {
    List<ListTraining.Group> groups = new ListTraining(space, column, options.beforeRow()).run();
    float[][] centroids =
        groups.stream().flatMap(group -> Arrays.stream(group.lists())).toArray(float[][]::new);
    PackedMatrix matrix = round(centroids);
    int[] sizes = new int[centroids.length];
    if (column.size() > 0) {
      ListAssignment assignment = new ListAssignment(groups, centroids);
      int batch = BATCH_BYTES / Float.BYTES / space.bits();
      long[] code = new long[RowCode.longs(space.bits())];
      for (int from = 0; from < column.size(); from += batch) {
        options.beforeRow().run();
        List<float[]> vectors =
            IntStream.range(from, Math.min(column.size(), from + batch))
                .mapToObj(ordinal -> space.read(column.vectors(), ordinal))
                .toList();
        int[] lists = assignment.assign(vectors);
        for (int i = 0; i < lists.length; i++) {
          RowCode.encode(from + i, vectors.get(i), centroids[lists[i]], code);
          sizes[lists[i]]++;
          codes.putInt(lists[i]);
          codes.putLongs(code, 0, code.length);
        }
      }
    }
    float[] squaredLengths = new float[centroids.length];
    for (int list = 0; list < centroids.length; list++) {
      squaredLengths[list] = (float) MetricDistance.squaredLength(centroids[list], 0, space.bits());
    }
    return new ListTable(matrix, squaredLengths, sizes);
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
