package io.vicinal.core.hnsw.build;

import io.vicinal.api.HnswParameters;
import io.vicinal.core.exact.PairScan;
import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.hnsw.build.HnswInserter.Breadth;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Links many rows into a graph, which may be empty and may be searched meanwhile.
 *
 * <p>Most of an insertion is the walk that finds its candidates, one cache miss after the other.
 * Here they come from all pairs within the cells of a {@link Partition}, on the tile kernels or by
 * {@link Sketches}, as in PiPNN (arXiv 2602.21247); see docs/decisions/0014.
 *
 * <ol>
 *   <li>Rows with the vector of an earlier one wait until the end, and become copies.
 *   <li>Rows above the ground, one in m, and the first rows of a small graph are inserted by walks.
 *       They get the long edges that tie clusters together.
 *   <li>The others are linked in rounds of random rows, none larger than the graph: a {@link
 *       CandidateScan}, then {@link RoundLinks}. A row that these cannot serve is inserted by a
 *       walk.
 * </ol>
 *
 * <p>One call at a time, while nobody else inserts. The partition is kept for the next call, until
 * the graph has doubled. With one thread the graph is a function of its vectors, runs and seed.
 */
public final class BulkLinker {
  /** In a smaller graph walks are short, and their vectors lie in the cache. */
  static final int LEAST_NODES = 8192;

  /** With a smaller efConstruction, a walk costs less than finding a row's cells. */
  private static final int LEAST_EF = 8;

  /** A run must have so many rows, and a share of the graph: each round reads all vectors. */
  private static final int LEAST_RUN = 1024;

  private static final int LEAST_SHARE = 64;

  /**
   * Rows of a round, unless that is less than a share of the graph. A round's reservoirs take about
   * 1.4 KB a row.
   */
  private static final int ROUND = 16_384;

  /**
   * A round may have a sixteenth of the graph. The partition is also trained anew once that share
   * of the rows has found its cells too full.
   */
  private static final int ROUND_SHARE = 16;

  /** Nodes that the first round finds in the graph at least. */
  private static final int SEEDS = 256;

  /**
   * With sketches, so many first nodes are inserted by full searches. While the graph is this
   * sparse, they get the edges between topics, which neither rounds nor narrow searches add.
   */
  private static final int WIDE_SEEDS = 4096;

  /** Longer lists of candidates take more memory than is promised, and are left to walks. */
  private static final int MOST_CANDIDATES = 512;

  /** Pairs that cost as much as a walk, for each unit of its ef. */
  private static final int PAIRS_PER_EF = 80;

  /** Of its nearest neighbours a row's cells may miss this share, divided by efConstruction. */
  private static final double MISSED = 10;

  private static final double MOST_MISSED = 0.2;

  /** Where cells miss so many times that, walks find more for the same work. */
  private static final double TOLERANCE = 2.5;

  /** Further probes make up for the neighbors that sketches miss. */
  private static final double MORE_PROBES = 1.4;

  /**
   * Cells that are compared by vectors even if there are sketches, before rounding up. They hold a
   * row's duplicates and near duplicates, which sketches cannot put in order.
   */
  private static final double NEAR_PROBES = 1.5;

  /**
   * A narrow search for the neighbors of a row above layer 0 has efConstruction divided by this.
   */
  private static final int NARROW_SHARE = 8;

  /** The same on layer 1, where no round adds edges. */
  private static final int NARROW_SHARE_ABOVE = 3;

  /** Vectors of a panel, with the widest kernels. */
  private static final int MOST_LANES = 32;

  private final HnswGraph graph;
  private final HnswParameters parameters;
  private final IndexVectors vectors;
  private final GraphLinks links;
  private final HnswInserter inserter;
  private final Scratch.Pool scratches;

  private volatile @Nullable Partition partition;

  /** Rows whose cells were too full since the partition was trained. */
  private int crowded;

  /**
   * A linker for a graph.
   *
   * @param vectors {@linkplain LogPolarVectors#forLinking as they are linked}
   * @param scratches for these vectors
   */
  public BulkLinker(
      HnswGraph graph,
      IndexVectors vectors,
      GraphLinks links,
      HnswInserter inserter,
      Scratch.Pool scratches) {
    this.graph = graph;
    this.parameters = graph.parameters();
    this.vectors = vectors;
    this.links = links;
    this.inserter = inserter;
    this.scratches = scratches;
  }

  /** The most heap that linking rows takes beside the graph, which ends with so many nodes. */
  public static long memoryNeeded(
      HnswParameters parameters, int dimension, int rows, int nodes, int threads) {
    if (!pays(parameters, rows, nodes)) {
      return 0;
    }
    long slot =
        Reservoirs.bytes(candidates(parameters), MOST_LANES)
            + (long) parameters.m() * Long.BYTES
            + (probeInts(parameters, dimension) + 10L) * Integer.BYTES;
    long width = IndexVectors.width(dimension + 1);
    long panel = MOST_LANES * width;
    // The centroids of two iterations: as they are, in whole panels, and the stage of a panel.
    long floats = 2 * (2L * Partition.cells(nodes) * width + 2 * panel);
    // A thread's slab, which is a panel at least, its stage, a block of rows, and their sums.
    long slab = Math.max(Partition.SLAB_FLOATS, panel);
    floats += threads * (slab + panel + PairScan.ROWS * width + Partition.SLAB_FLOATS);
    long slots = Math.min(rows, Math.min(nodes / 2, round(nodes)));
    // A node's hash, cell, first equal row, places in the lists of rows, and sketch.
    long node = 40L + (Partition.maySketch(dimension + 1) ? Sketches.ROW_BYTES : 0);
    return slots * slot + floats * Float.BYTES + node * nodes;
  }

  /** The ints of a slot for its probes, and for the candidates that sketches find. */
  private static int probeInts(HnswParameters parameters, int dimension) {
    if (!Partition.maySketch(dimension + 1)) {
      return 2 * Partition.MOST_PROBES;
    }
    // The last term covers the near probes and the header of the candidates' array.
    return Partition.MOST_SKETCHED_PROBES
        + SketchCalibration.MOST_OVERSAMPLING * candidates(parameters)
        + 16;
  }

  /** The heap that the sketches of so many nodes take between two calls. Any thread. */
  public long sketchBytes(int nodes) {
    Partition known = partition;
    return known != null && known.isSketched() ? (long) nodes * Sketches.ROW_BYTES : 0;
  }

  /** Whether so many rows are linked faster in bulk, into a graph that ends with so many nodes. */
  static boolean pays(HnswParameters parameters, int rows, int nodes) {
    return nodes >= LEAST_NODES
        && rows >= Math.max(LEAST_RUN, nodes / LEAST_SHARE)
        && parameters.efConstruction() >= LEAST_EF
        && parameters.maxM0() >= HnswInserter.LEAST_WIDTH_FOR_COPIES
        && candidates(parameters) <= MOST_CANDIDATES;
  }

  /**
   * Exact candidates are worth more than those of a walk, of which the far ones are rarely chosen.
   */
  private static int candidates(HnswParameters parameters) {
    return Math.max(2 * parameters.m(), parameters.efConstruction() / 4);
  }

  private static int round(int nodes) {
    return Math.max(ROUND, nodes / ROUND_SHARE);
  }

  /**
   * Links rows, unless inserting them one by one is better.
   *
   * @param rows ascending; all others below {@code end} are in the graph
   * @param before called with one of the rows before work for it and some others, by the thread
   *     that does it; what it throws ends the work and leaves a graph that can be searched
   * @return whether it has; if not, the graph is as it was
   */
  public boolean link(int[] rows, int end, SharedWork work, IntConsumer before) {
    if (!pays(parameters, rows.length, end)) {
      return false;
    }
    int[] firsts = EqualRows.firsts(vectors, rows, work, before);
    int[] distinct =
        IntStream.range(0, rows.length)
            .filter(i -> firsts[i] == rows[i])
            .map(i -> rows[i])
            .toArray();
    int[] nodes = originals(rows, end);
    SplittableRandom random = new SplittableRandom(graph.seed() + end);
    shuffle(distinct, random);
    Run run = new Run(end, work, before);
    if (nodes.length + distinct.length < LEAST_NODES / 2) {
      run.insert(distinct, Breadth.of(parameters.efConstruction()));
    } else {
      Partition cells = partition(nodes, distinct, random, run);
      double missed = Math.min(MOST_MISSED, MISSED / parameters.efConstruction());
      int probes = cells.probes(1 - missed);
      if (cells.recall(probes) < 1 - TOLERANCE * missed) {
        return false;
      }
      run.link(distinct, nodes, cells, probes);
    }
    for (int i = 0; i < rows.length; i++) {
      if (firsts[i] != rows[i]) {
        run.copy(rows[i], firsts[i]);
      }
    }
    return true;
  }

  /** The nodes of the graph that are no copies. */
  private int[] originals(int[] rows, int end) {
    BitSet others = new BitSet(end);
    Arrays.stream(rows).forEach(others::set);
    return IntStream.range(0, end)
        .filter(row -> !others.get(row) && (!graph.hasCopies() || graph.original(row) == row))
        .toArray();
  }

  /** The partition of an earlier run, unless the rows have outgrown it or moved away. */
  private Partition partition(int[] nodes, int[] added, SplittableRandom random, Run run) {
    Partition known = partition;
    int count = nodes.length + added.length;
    if (known == null || count >= 2L * known.trainedOn() || crowded > count / ROUND_SHARE) {
      int[] all = IntStream.concat(Arrays.stream(nodes), Arrays.stream(added)).toArray();
      shuffle(all, random);
      known = Partition.train(vectors, all, added, run.work, row -> run.before.accept(added[0]));
      partition = known;
      crowded = 0;
    }
    return known;
  }

  private static void shuffle(int[] rows, SplittableRandom random) {
    for (int i = rows.length - 1; i > 0; i--) {
      int other = random.nextInt(i + 1);
      int row = rows[i];
      rows[i] = rows[other];
      rows[other] = row;
    }
  }

  /** One call of {@link #link}. */
  private final class Run {
    private final int end;
    private final SharedWork work;
    private final IntConsumer before;

    Run(int end, SharedWork work, IntConsumer before) {
      this.end = end;
      this.work = work;
      this.before = before;
    }

    /** Links rows that differ from each other, in random order, into a graph of some nodes. */
    void link(int[] rows, int[] nodes, Partition cells, int probes) {
      int[] upper = Arrays.stream(rows).filter(row -> graph.drawLevel(row) > 0).toArray();
      int[] ground = Arrays.stream(rows).filter(row -> graph.drawLevel(row) == 0).toArray();
      int seeds = Math.max(0, (cells.isSketched() ? WIDE_SEEDS : SEEDS) - nodes.length);
      int next = Math.min(ground.length, Math.max(0, seeds - upper.length));
      int[] walked =
          IntStream.concat(Arrays.stream(upper), Arrays.stream(ground, 0, next)).toArray();
      // These walks are for the long edges, and the rounds add near ones. Only wide walks tie
      // small clusters together, but a partition of such clusters has no sketches.
      if (cells.isSketched()) {
        int wide = Math.min(walked.length, seeds);
        insert(Arrays.copyOf(walked, wide), Breadth.of(parameters.efConstruction()));
        insert(
            Arrays.copyOfRange(walked, wide, walked.length),
            narrowed(NARROW_SHARE, NARROW_SHARE_ABOVE));
      } else {
        insert(walked, narrowed(2, 1));
      }
      place(walked, cells, rows[0]);
      place(nodes, cells, rows[0]);
      int all = nodes.length + rows.length;
      int most = Math.min(round(all), Math.min(ground.length, all / 2));
      Reservoirs nearest = PairScan.reservoirs(vectors, most, candidates(parameters));
      while (next < ground.length) {
        int left = ground.length - next;
        int rounds = (left + most - 1) / most;
        int count = Math.min(all - left, (left + rounds - 1) / rounds);
        // In a sparser graph the neighbours of a row are farther away.
        double sparseness = StrictMath.cbrt(cells.trainedOn() / 2.0 / (all - left + count / 2.0));
        linkRound(
            Arrays.copyOfRange(ground, next, next + count),
            cells,
            probes,
            Math.max(1, sparseness),
            nearest);
        next += count;
      }
    }

    private Breadth narrowed(int layer0Share, int layer1Share) {
      int ef = parameters.efConstruction();
      return new Breadth(
          Math.max(parameters.m(), ef / layer0Share), Math.max(parameters.m(), ef / layer1Share));
    }

    private void linkRound(
        int[] round, Partition cells, int probes, double sparseness, Reservoirs nearest) {
      Centroids centroids = cells.centroids();
      double wanted = sparseness * probes * (cells.isSketched() ? MORE_PROBES : 1);
      int k = Math.min((int) Math.ceil(wanted), cells.mostProbes());
      int near = cells.isSketched() ? Math.min(k, (int) Math.ceil(sparseness * NEAR_PROBES)) : k;
      int[] probed = centroids.nearest(round, k, work, before);
      long usual = 2L * k * cells.trainedOn() / centroids.count();
      int mostPairs = (int) Math.max(usual, (long) PAIRS_PER_EF * parameters.efConstruction());
      CandidateScan scan = new CandidateScan(vectors, cells, end, round, probed, near, mostPairs);
      nearest.clear();
      scan.run(nearest, work, before);
      int[] rows = scan.rows();
      RoundLinks linked = new RoundLinks(graph, links, scratches, scan, nearest);
      linked.run(work, before);
      IntStream.Builder left = IntStream.builder();
      Arrays.stream(scan.crowded()).forEach(left);
      for (int slot = 0; slot < rows.length; slot++) {
        if (!linked.isAside(slot)) {
          continue;
        }
        if (linked.original(slot) == rows[slot]) {
          left.add(rows[slot]);
        } else {
          copy(rows[slot], linked.original(slot));
        }
      }
      int[] walked = left.build().toArray();
      shuffle(walked, new SplittableRandom(graph.seed()));
      insert(walked, Breadth.of(parameters.efConstruction()));
      place(walked, cells, round[0]);
      crowded += scan.crowded().length;
    }

    /** Puts those of some nodes into cells that are in none and are no copies. */
    private void place(int[] nodes, Partition cells, int rowAtHand) {
      int[] rows =
          Arrays.stream(nodes)
              .filter(node -> cells.cell(node) == IntTable.NONE && graph.original(node) == node)
              .toArray();
      int[] homes = cells.centroids().nearest(rows, 1, work, row -> before.accept(rowAtHand));
      for (int i = 0; i < rows.length; i++) {
        cells.put(rows[i], homes[i]);
      }
    }

    void insert(int[] rows, Breadth breadth) {
      work.each(
          0,
          rows.length,
          i -> {
            before.accept(rows[i]);
            Scratch scratch = scratches.borrow();
            inserter.insert(rows[i], breadth, null, scratch);
            scratches.giveBack(scratch);
          });
    }

    void copy(int row, int equal) {
      before.accept(row);
      Scratch scratch = scratches.borrow();
      inserter.insertCopy(row, equal, scratch);
      scratches.giveBack(scratch);
    }
  }
}
