package io.vicinal.core.ivf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Divides the lists of an index into {@linkplain CellTable cells}, as their codes go by. It reads
 * no vector, because the vectors of a list are scattered over the column. For one thread.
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

  private final ListTable table;
  private final int bits;
  private final int longs;
  private final int cellRows;
  private final Consumer<long[]> output;
  private final List<long[]> cells = new ArrayList<>();
  private final long[] piece;
  private int pieceRows;
  private int list;
  private int slot;

  /** The output gets the code of each row, cell after cell. */
  CellDivision(ListTable table, int bits, Consumer<long[]> output) {
    this.table = table;
    this.bits = bits;
    this.longs = RowCode.longs(bits);
    this.cellRows = Math.max(1, table.rows() / cells(table.rows(), bits));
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
      dividePiece();
      pieceRows = 0;
    }
  }

  /** The code of each cell so far. */
  List<long[]> cellCodes() {
    return cells;
  }

  private void dividePiece() {
    int count = Math.max(1, Math.round(pieceRows / (float) cellRows));
    int[] clusters = SignClusters.assign(piece, pieceRows, bits, count);
    float[] centroid = table.centroid(list, bits);
    for (int cluster = 0; cluster < count; cluster++) {
      List<long[]> members = new ArrayList<>();
      for (int row = 0; row < pieceRows; row++) {
        if (clusters[row] == cluster) {
          members.add(Arrays.copyOfRange(piece, row * longs, (row + 1) * longs));
        }
      }
      if (!members.isEmpty()) {
        members.forEach(output);
        cells.add(RowCode.ofCell(members, centroid));
      }
    }
  }
}
