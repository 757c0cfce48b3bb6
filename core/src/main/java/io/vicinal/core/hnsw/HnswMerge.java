package io.vicinal.core.hnsw;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.build.BulkLinker;
import io.vicinal.core.hnsw.build.GraphLinks;
import io.vicinal.core.hnsw.build.HnswInserter;
import io.vicinal.core.hnsw.build.InsertionQuantization;
import io.vicinal.core.hnsw.calibration.QuantizationChoice;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.merge.GraphCopy;
import io.vicinal.core.hnsw.merge.GraphPart;
import io.vicinal.core.hnsw.merge.OldNeighbors;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.quantization.CoderTraining;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.ChunkLayout;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.MappedVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the live rows of several indexes into one, on the threads of a build.
 *
 * <p>The graph of the part with the most live rows is kept, without its deleted nodes. The rows of
 * the others are linked in bulk; where they are few they are inserted, and their old graphs say
 * near which nodes they are. Rows keep their order, so that the nodes of the kept graph get other
 * numbers.
 */
public final class HnswMerge {
  /**
   * A graph is kept unless more of its nodes are deleted. Where rows were deleted at random, recall
   * at ef = 64 was up to here within 0.005 of that of a graph built anew, and lower beyond.
   */
  private static final double MOST_DELETED = 0.5;

  /**
   * Graphs of the first version of their file have rows of one vector linked to each other, which
   * may hide others. Of later ones threads make a few, that insert equal vectors at the same time.
   */
  private static final double MOST_EQUAL = 0.01;

  /** For each row: its new number, those of deleted rows, its tree, length and marks. */
  private static final int SCRATCH_BYTES = 24;

  /**
   * Consecutive rows that a thread inserts. Rows that are inserted at the same time may miss each
   * other, and near duplicates are often consecutive.
   */
  private static final int SHARE = 64;

  /** For the same reason, a small graph gets one thread for so many rows. */
  private static final int ROWS_PER_THREAD = 512;

  private final List<GraphPart> parts;
  private final SharedWork work;
  private final Runnable beforeRow;
  private final IndexVectors vectors;
  private final IndexVectors linkedOn;
  private final HnswGraph graph;
  private final GraphLinks links;
  private final HnswInserter inserter;
  private final @Nullable InsertionQuantization codeChoice;
  private final Scratch.Pool scratches;

  /** What walks go on, if not on vectors. */
  private @Nullable QuantizedVectors codes;

  private HnswMerge(
      VectorField field,
      List<GraphPart> parts,
      int rows,
      VectorSource source,
      BuildOptions options) {
    this.parts = parts;
    this.work = options.work().atMost(Math.max(1, rows / ROWS_PER_THREAD));
    this.beforeRow = options.beforeRow();
    this.vectors = vectors(field, rows, source, options);
    this.linkedOn = LogPolarVectors.forLinking(vectors);
    this.graph = new HnswGraph(field.hnsw(), rows, rows);
    this.links = new GraphLinks(graph);
    this.inserter = new HnswInserter(graph, linkedOn, links);
    int degree = Math.max(field.hnsw().maxM(), field.hnsw().maxM0());
    this.codeChoice = usesCodes(field) ? InsertionQuantization.of(field, rows, rows) : null;
    this.scratches = new Scratch.Pool(work.threads(), degree, linkedOn);
  }

  /**
   * Merges indexes, which stay as they are.
   *
   * @param parts of the field; nobody adds rows to them
   * @param rows has the vectors of the live rows of all parts, in the order of the parts
   * @param options has the threads; the field, and not these, says where the vectors are kept
   * @return an index that is to be {@linkplain HnswIndex#quantize coded} and tried. It has copies
   *     of the vectors if the field's storage is memory; otherwise it reads them from {@code rows}
   */
  public static HnswIndex merge(
      VectorField field,
      List<IndexPart<HnswIndex>> parts,
      VectorSource rows,
      BuildOptions options) {
    List<GraphPart> graphs = new ArrayList<>();
    int count = 0;
    for (IndexPart<HnswIndex> part : parts) {
      graphs.add(GraphPart.of(part.index().graph(), part.isLive(), count));
      count += graphs.get(graphs.size() - 1).live();
    }
    return merge(field, graphs, count, rows, options);
  }

  /** Merges graphs into an index of {@code count} rows, some of which may be in no part. */
  static HnswIndex merge(
      VectorField field,
      List<GraphPart> parts,
      int count,
      VectorSource rows,
      BuildOptions options) {
    HnswMerge merge = new HnswMerge(field, parts, count, rows, options);
    merge.run();
    // Codes that are handed on save coding again, but stay on the heap while others are tried.
    boolean isFrugal = field.storage() == Storage.MAPPED;
    HnswIndex merged = new HnswIndex(merge.vectors, merge.graph);
    merged.buildOn(isFrugal ? null : merge.codes);
    return merged;
  }

  /**
   * The most heap that merging so many live rows and then coding them takes on one thread, the
   * merged index included, and the parts not. An estimate that errs on the high side.
   */
  public static long memoryNeeded(VectorField field, int rows) {
    HnswParameters hnsw = field.hnsw();
    long vectors = HeapVectors.bytes(field.dimension(), rows);
    double upperRows = 1 / Math.expm1(1 / hnsw.levelMultiplier());
    double ints = HnswGraph.NODE_COLUMNS + hnsw.maxM0() + upperRows * hnsw.maxM();
    long graph = ChunkLayout.mostBytes((long) (rows * ints * Integer.BYTES));
    long copies = field.storage() == Storage.MEMORY ? ChunkLayout.mostBytes(vectors) : 0;
    long linking = BulkLinker.memoryNeeded(hnsw, field.dimension(), rows, rows, 1);
    // Linking in bulk is over before anything is coded.
    return graph
        + copies
        + Math.max(linking, codingBytes(field, rows))
        + (long) rows * SCRATCH_BYTES;
  }

  /** The longest codes and their training; twice where the merge hands its own codes on. */
  private static long codingBytes(VectorField field, int rows) {
    if (!usesCodes(field)
        || !QuantizationChoice.isPossible(field.metric(), field.dimension(), rows)) {
      return 0;
    }
    long codes = (long) rows * CoderTraining.mostCodeBytes(field.dimension());
    return CoderTraining.memoryNeeded(field.dimension(), rows)
        + (field.storage() == Storage.MAPPED ? codes : 2 * ChunkLayout.mostBytes(codes));
  }

  /** Inserts walk on codes also where searches do not, unless the field is to stay off the heap. */
  private static boolean usesCodes(VectorField field) {
    return field.storage() != Storage.MAPPED || field.quantization().scheme() != Scheme.NONE;
  }

  private static IndexVectors vectors(
      VectorField field, int rows, VectorSource source, BuildOptions options) {
    MetricDistance metric = MetricDistance.of(field.metric());
    return field.storage() == Storage.MEMORY
        ? HeapVectors.of(
            metric, field.dimension(), rows, source, options.work(), options.beforeRow())
        : MappedVectors.of(metric, field.dimension(), rows, source, options.work());
  }

  private void run() {
    int count = vectors.size();
    GraphPart kept = kept();
    BitSet others = new BitSet(count);
    others.set(0, count);
    if (kept != null) {
      new GraphCopy(kept, graph, linkedOn, links, beforeRow).run(scratches, work);
      IntStream.range(0, kept.size())
          .filter(kept::isLinked)
          .map(kept::number)
          .forEach(others::clear);
    }
    if (!new BulkLinker(graph, linkedOn, links, inserter, scratches)
        .link(others.stream().toArray(), count, work, row -> beforeRow.run())) {
      insertOneByOne(kept);
    }
  }

  private void insertOneByOne(@Nullable GraphPart kept) {
    int count = vectors.size();
    codes =
        codeChoice != null && codeChoice.isDue(count)
            ? codeChoice.choose(vectors, scratches, work)
            : null;
    if (codes != null) {
      codes.setAll(vectors, count, work, beforeRow);
    }
    if (kept != null) {
      insertCopies(kept);
    }
    for (GraphPart part : parts) {
      if (part != kept) {
        insert(part);
      }
    }
    insertRowsWithoutPart();
  }

  private void insertRowsWithoutPart() {
    BitSet inParts = new BitSet(vectors.size());
    for (GraphPart part : parts) {
      IntStream.range(0, part.size()).filter(part::isLive).map(part::number).forEach(inParts::set);
    }
    eachShare(
        vectors.size(),
        (from, to, scratch) -> {
          for (int row = from; row < to; row++) {
            if (!inParts.get(row)) {
              beforeRow.run();
              inserter.insert(row, codes, scratch);
            }
          }
        });
  }

  private interface Step {
    void take(int from, int to, Scratch scratch);
  }

  private void eachShare(int count, Step step) {
    work.eachShare(
        count,
        SHARE,
        (from, to) -> {
          Scratch scratch = scratches.borrow();
          step.take(from, to, scratch);
          scratches.giveBack(scratch);
        });
  }

  /** The part whose graph is kept, if that pays for one: vectors are compared until it is found. */
  private @Nullable GraphPart kept() {
    if (linkedOn != vectors) {
      // A file does not say whether its graph was built on inner products, which find less.
      return null;
    }
    HnswParameters wanted = graph.parameters();
    return parts.stream()
        .filter(part -> part.graph().parameters().withEfSearch(wanted.efSearch()).equals(wanted))
        .filter(part -> part.size() - part.live() <= MOST_DELETED * part.size())
        .sorted(Comparator.comparingInt(GraphPart::live).reversed())
        .filter(part -> equalToParents(part) <= MOST_EQUAL * part.live())
        .findFirst()
        .orElse(null);
  }

  /** How many nodes are linked to a parent with their vector, where they should be copies of it. */
  private int equalToParents(GraphPart part) {
    LongAdder equal = new LongAdder();
    eachShare(
        part.size(),
        (from, to, scratch) -> {
          for (int node = from; node < to; node++) {
            int parent = part.graph().parent(node);
            if (part.isLinked(node)
                && parent != IntTable.NONE
                && part.isLive(parent)
                && scratch.vectorQuery.ofRow(part.number(node)).isEqualTo(part.number(parent))) {
              equal.increment();
            }
          }
        });
    return equal.intValue();
  }

  /** Inserts what the kept graph has below nodes, some of which may be deleted. */
  private void insertCopies(GraphPart part) {
    // On one thread: equal rows whose original is deleted would miss each other.
    Scratch scratch = scratches.borrow();
    for (int node = 0; node < part.size(); node++) {
      if (part.isLive(node) && part.isCopy(node)) {
        beforeRow.run();
        inserter.insert(part.number(node), codes, scratch);
      }
    }
    scratches.giveBack(scratch);
  }

  private void insert(GraphPart part) {
    OldNeighbors neighbors = new OldNeighbors(part);
    eachShare(
        part.size(),
        (from, to, scratch) -> {
          for (int node = from; node < to; node++) {
            if (part.isLive(node)) {
              beforeRow.run();
              int near = neighbors.nearest(node, scratch);
              if (near == IntTable.NONE) {
                inserter.insert(part.number(node), codes, scratch);
              } else {
                inserter.insertNear(part.number(node), near, codes, scratch);
              }
              neighbors.inserted(node);
            }
          }
        });
  }
}
