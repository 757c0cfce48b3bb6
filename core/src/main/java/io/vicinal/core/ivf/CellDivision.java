package io.vicinal.core.ivf;

import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Divides the lists of an index into {@linkplain CellTable cells}, as their codes go by. It reads
 * no vector, because the vectors of a list are scattered over the column. For one caller. Threads
 * divide different lists, so the cells do not depend on them.
 */
final class CellDivision {
  /** With smaller cells, ranking them would cost more than it saves of the scan. */
  private static final int LEAST_CELL_ROWS = 16;

  /** The most cells for the square root of the rows. */
  private static final int CELLS_PER_ROOT = 48;

  /** A longer list is divided piece by piece, which bounds the time for a row. */
  private static final int MOST_CELLS_AT_ONCE = 64;

  /** Of the codes of a piece. Float32 holds the products of so many signs exactly. */
  private static final int MOST_SIGNS = 1 << 24;

  /** Of the codes that wait for each thread, before all are divided together. */
  private static final int WAITING_BYTES = 256 << 10;

  private final ListTable table;
  private final int bits;
  private final int longs;
  private final int cellRows;
  private final SharedWork work;
  private final Consumer<long[]> output;
  private final List<long[]> cells = new ArrayList<>();
  private final long[] piece;
  private final List<Piece> waiting = new ArrayList<>();
  private long waitingBytes;
  private int pieceRows;
  private int list;
  private int slot;

  /** The codes of a list, or of a part of a long one. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Piece(int list, long[] codes) {}

  /** The code of a cell, and those of its rows. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Cell(long[] code, List<long[]> members) {}

  /** The output gets the code of each row, cell after cell, on the caller's thread. */
  CellDivision(ListTable table, int bits, SharedWork work, Consumer<long[]> output) {
    this.table = table;
    this.bits = bits;
    this.longs = RowCode.longs(bits);
    this.cellRows = Math.max(1, table.rows() / cells(table.rows(), bits));
    this.work = work;
    this.output = output;
    this.piece = new long[Math.min(MOST_CELLS_AT_ONCE * cellRows, MOST_SIGNS / bits) * longs];
  }

  /** About how many cells so many vectors get. */
  static int cells(int vectors, int bits) {
    double best = Math.min(vectors / (double) LEAST_CELL_ROWS, CELLS_PER_ROOT * Math.sqrt(vectors));
    long most = ListTraining.MOST_BYTES / CellTable.memoryBytes(1, bits);
    return (int) Math.max(1, Math.min((long) best, most));
  }

  /** Takes the next code, in the order of the lists. */
  void add(long[] code) {
    while (slot == table.firstSlot(list + 1)) {
      list++;
    }
    System.arraycopy(code, 0, piece, pieceRows++ * longs, longs);
    slot++;
    if (slot == table.firstSlot(list + 1) || pieceRows * longs == piece.length) {
      waiting.add(new Piece(list, Arrays.copyOf(piece, pieceRows * longs)));
      waitingBytes += (long) pieceRows * longs * Long.BYTES;
      pieceRows = 0;
      if (slot == table.rows() || waitingBytes >= (long) WAITING_BYTES * work.threads()) {
        divideWaiting();
      }
    }
  }

  /** The code of each cell, once all rows are added. */
  List<long[]> cellCodes() {
    return cells;
  }

  private void divideWaiting() {
    for (List<Cell> divided : work.map(waiting.size(), i -> divide(waiting.get(i)))) {
      for (Cell cell : divided) {
        cell.members().forEach(output);
        cells.add(cell.code());
      }
    }
    waiting.clear();
    waitingBytes = 0;
  }

  private List<Cell> divide(Piece whole) {
    int rows = whole.codes().length / longs;
    int count = Math.max(1, Math.round(rows / (float) cellRows));
    int[] clusters = SignClusters.assign(whole.codes(), rows, bits, count);
    float[] centroid = table.centroid(whole.list(), bits);
    List<Cell> divided = new ArrayList<>();
    for (int cluster = 0; cluster < count; cluster++) {
      List<long[]> members = new ArrayList<>();
      for (int row = 0; row < rows; row++) {
        if (clusters[row] == cluster) {
          members.add(Arrays.copyOfRange(whole.codes(), row * longs, (row + 1) * longs));
        }
      }
      if (!members.isEmpty()) {
        divided.add(new Cell(RowCode.ofCell(members, centroid), members));
      }
    }
    return divided;
  }
}
