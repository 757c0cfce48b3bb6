package io.vicinal.core.hnsw.build;

import io.vicinal.core.exact.PairScan;
import io.vicinal.core.exact.Panels;
import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Finds candidate neighbors for one round of a {@link BulkLinker}. In each cell, the rows that
 * probe the cell are compared with the rows that lie in the cell.
 *
 * <p>The rows are put in the order of their cells, and a row's position is its <em>slot</em>. Its
 * candidates are nodes of the graph and rows of earlier slots, as if the rows were inserted in that
 * order. So a pair is compared once, and rows that are linked in turn read the same vectors.
 */
final class CandidateScan {
  private final IndexVectors vectors;
  private final Partition partition;
  private final Buckets nodes;
  private final Buckets added;

  /** The slots that probe each cell, ascending. */
  private final Buckets probing;

  private final int[] rows;
  private final int[] homes;
  private final int[] crowded;

  /**
   * Plans a scan.
   *
   * @param end no node has this number or a greater one
   * @param round the rows, of which none has a cell
   * @param probed for each of them equally many cells, nearest first
   * @param mostPairs a row probes no more cells than have so many rows together
   */
  CandidateScan(
      IndexVectors vectors,
      Partition partition,
      int end,
      int[] round,
      int[] probed,
      int mostPairs) {
    this.vectors = vectors;
    this.partition = partition;
    int cells = partition.centroids().count();
    int probes = probed.length / round.length;
    this.nodes = new Buckets(cells, end, partition::cell, row -> row);
    Buckets all = new Buckets(cells, round.length, i -> probed[i * probes], i -> i);
    int[] used = new int[round.length];
    Arrays.setAll(used, i -> affordable(probed, i * probes, probes, all, mostPairs));
    // Without its nearest cells a row would miss its nearest neighbours.
    int least = (probes + 1) / 2;
    this.crowded =
        IntStream.range(0, round.length).filter(i -> used[i] < least).map(i -> round[i]).toArray();
    this.added =
        new Buckets(
            cells, round.length, i -> used[i] < least ? IntTable.NONE : probed[i * probes], i -> i);
    int[] order = added.numbers();
    this.rows = Arrays.stream(order).map(i -> round[i]).toArray();
    this.homes = Arrays.stream(order).map(i -> probed[i * probes]).toArray();
    this.probing =
        new Buckets(
            cells,
            order.length * probes,
            i -> {
              int index = order[i / probes];
              return i % probes < used[index] ? probed[index * probes + i % probes] : IntTable.NONE;
            },
            i -> i / probes);
  }

  private int affordable(int[] probed, int first, int probes, Buckets round, int mostPairs) {
    long pairs = 0;
    for (int i = 0; i < probes; i++) {
      int cell = probed[first + i];
      if (cell == IntTable.NONE) {
        return i;
      }
      pairs += nodes.size(cell) + round.size(cell);
      if (pairs > mostPairs) {
        return i;
      }
    }
    return probes;
  }

  /** The row of each slot. */
  int[] rows() {
    return rows;
  }

  /** The cell that the row of a slot lies in. */
  int home(int slot) {
    return homes[slot];
  }

  /** The rows that have no slot, because their cells are too full to be scanned. */
  int[] crowded() {
    return crowded;
  }

  /** Offers the candidates of each slot to its reservoir. */
  void run(Reservoirs nearest, SharedWork work, IntConsumer before) {
    work.eachWith(
        partition.centroids().count(),
        () -> {
          PairScan scan = new PairScan(vectors);
          Panels panels = new Panels(vectors);
          return cell -> {
            if (probing.size(cell) > 0) {
              before.accept(rows[probing.numbers()[probing.start(cell)]]);
              scan(cell, scan, panels, nearest);
            }
          };
        });
  }

  private void scan(int cell, PairScan scan, Panels panels, Reservoirs nearest) {
    int old = nodes.size(cell);
    int firstSlot = added.start(cell);
    int[] members = new int[old + added.size(cell)];
    System.arraycopy(nodes.numbers(), nodes.start(cell), members, 0, old);
    System.arraycopy(rows, firstSlot, members, old, added.size(cell));
    int slab = Partition.slab(vectors);
    for (int from = 0; from < members.length; from += slab) {
      int to = Math.min(members.length, from + slab);
      int skipped = from;
      panels.fill(vectors::locate, members, from, to, partition.centroids().of(cell));
      scan.compare(
          panels,
          probing.numbers(),
          probing.start(cell),
          probing.end(cell),
          slot -> rows[slot],
          slot -> old + Math.max(0, slot - firstSlot) - skipped,
          nearest);
    }
  }
}
