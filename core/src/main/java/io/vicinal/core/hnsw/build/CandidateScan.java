package io.vicinal.core.hnsw.build;

import io.vicinal.core.exact.PairScan;
import io.vicinal.core.exact.Panels;
import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds candidate neighbors for one round of a {@link BulkLinker}. In each cell, the rows that
 * probe the cell are compared with the rows that lie in the cell. If the partition has {@link
 * Sketches}, a row compares vectors only in its <em>near</em> cells, and sketches in its
 * <em>far</em> cells.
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
  private final int[] crowded;

  /** The cells of all rows of the round, nearest first. */
  private final int[] probed;

  /** Where the cells of each slot begin there, and how many it probes. */
  private final int[] firstProbes;

  private final int[] probeCounts;

  /** How many of these are compared by vectors; the others are compared by sketches. */
  private final int near;

  /** The position of each slot's row among the sketches of its cell. */
  private final int[] positions;

  /**
   * Plans a scan.
   *
   * @param end no node has this number or a greater one
   * @param round the rows, of which none has a cell
   * @param probed for each of them equally many cells, nearest first
   * @param near how many of these cells are compared by vectors
   * @param mostPairs a row probes no more cells than have so many rows together
   */
  CandidateScan(
      IndexVectors vectors,
      Partition partition,
      int end,
      int[] round,
      int[] probed,
      int near,
      int mostPairs) {
    this.near = near;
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
    this.positions = new int[rows.length];
    this.probed = probed;
    this.firstProbes = Arrays.stream(order).map(i -> i * probes).toArray();
    this.probeCounts = Arrays.stream(order).map(i -> used[i]).toArray();
    this.probing =
        new Buckets(cells, order.length * near, i -> cell(i / near, i % near), i -> i / near);
  }

  /** The cell of a slot's probe; {@link IntTable#NONE} after its last probe. */
  private int cell(int slot, int probe) {
    return probe < probeCounts[slot] ? probed[firstProbes[slot] + probe] : IntTable.NONE;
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

  /** The rows that have no slot, because their cells are too full to be scanned. */
  int[] crowded() {
    return crowded;
  }

  /** Puts the rows of the slots that will be linked into their cells. */
  void place(IntPredicate linked, SharedWork work, IntConsumer before) {
    for (int slot = 0; slot < rows.length; slot++) {
      if (linked.test(slot)) {
        int home = cell(slot, 0);
        positions[slot] = partition.isSketched() ? partition.sketches(home).size() : 0;
        partition.put(rows[slot], home);
      }
    }
    if (partition.isSketched() && rows.length > 0) {
      work.eachWith(
          partition.centroids().count(),
          () -> {
            Sketcher sketcher = new Sketcher(vectors, partition.centroids().centre());
            return cell -> {
              before.accept(rows[0]);
              partition.sketches(cell).complete(sketcher);
            };
          });
    }
  }

  /** The best candidates of a {@linkplain #place placed} slot in its far cells, by sketches. */
  int[] farCandidates(int slot, int wanted) {
    if (probeCounts[slot] <= near) {
      return Scratch.NO_NODES;
    }
    int home = cell(slot, 0);
    SketchScan scan =
        new SketchScan(
            partition.sketches(home).sketch(positions[slot]), partition.oversampling() * wanted);
    for (int i = near; i < probeCounts[slot]; i++) {
      int cell = cell(slot, i);
      Sketches list = partition.sketches(cell);
      // This round's rows are the last of a list, and those of later cells have later slots.
      scan.compare(list, cell < home ? list.size() : nodes.size(cell));
    }
    return scan.rows();
  }

  /** Offers the candidates in the near cells of each slot to its reservoir. */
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
