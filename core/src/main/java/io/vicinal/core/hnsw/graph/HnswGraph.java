package io.vicinal.core.hnsw.graph;

import io.vicinal.api.HnswParameters;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.TablePlace;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A navigable small world graph in flat tables; no object per node.
 *
 * <p>The paper's letters (Malkov and Yashunin, arXiv 1603.09320) and our words: an element q is a
 * <em>node</em>, its vector's row number; l is its <em>level</em>; layer 0 is the <em>ground</em>;
 * the entry point ep is the <em>entry</em>; M<sub>max</sub>, M<sub>max0</sub> are the widths of a
 * list of neighbours; m<sub>L</sub> is {@link HnswParameters#levelMultiplier}.
 *
 * <h2>Tables</h2>
 *
 * <ul>
 *   <li>{@code ground}: row = node; up to maxM0 neighbours, then {@link IntTable#NONE}; at the end
 *       of the row the node's copies, if it has any
 *   <li>{@code upper}: rows of up to maxM neighbours; a node of level l owns l rows, one after the
 *       other, from level 1 up
 *   <li>{@code nodes}: row = node; level, first row in {@code upper}, parent
 * </ul>
 *
 * <h2>The parent tree</h2>
 *
 * The selection heuristic drops edges, and alone it can drop the last one into a node or a group of
 * nodes (duplicates are the usual victims). So each node but the first has a <em>parent</em>: a
 * node that was complete before it, usually its nearest. The ground edges between a node and its
 * parent are kept in both directions for ever. They form a tree over all nodes, hence:
 *
 * <ol>
 *   <li>I1: from every node every other node can be reached on the ground layer.
 *   <li>I2: a list has no duplicate, not its own node, and only complete nodes.
 *   <li>I3: a neighbour at level l has at least level l.
 * </ol>
 *
 * <p>{@link HnswVerifier} checks them. The tree costs an int a node and two of the average node's
 * edges; a node takes at most half a list of children.
 *
 * <h2>Copies</h2>
 *
 * Rows of one vector are equally near to everything. In thousands, they would fill each other's
 * lists and all that a walk keeps, and hide the rest. So only the first of them, the
 * <em>original</em>, is linked to others. The rows that follow are its <em>copies</em>: nodes of
 * the ground whose only neighbour is their parent, in a tree below the original. An original has
 * one copy below it, a copy has up to maxM0 − 1. They are written as {@code −2 − node} from the end
 * of the row, where a walk, which ends a list at the first negative number, does not see them;
 * {@code Duplicates} puts them into what it found. Hence:
 *
 * <ol>
 *   <li>I4: no list of neighbours has a copy, and a copy's has its parent only.
 * </ol>
 *
 * <p>Threads that insert equal vectors at the same time may make several originals of them. So does
 * a walk that misses the first, as happens by inner products, which longer vectors win.
 *
 * <h2>Concurrency</h2>
 *
 * A node is <em>complete</em> when its vector, level and lists are written. Its number appears in
 * another list, or in the entry, only after that, and with release semantics (see {@code
 * GraphLinks} for who writes). Readers take no lock. A reader sees only complete nodes; while a
 * list is being rewritten it may see a neighbour twice or miss one.
 */
public final class HnswGraph {
  static final int MAX_LEVEL = 31;

  /** The {@link #entry} of an empty graph. */
  public static final long NO_ENTRY = -1;

  /** How the node 0 is written as a copy, and those after it below. */
  private static final int FIRST_COPY = IntTable.NONE - 1;

  private static final int LEVEL = 0;
  private static final int UPPER = 1;
  private static final int PARENT = 2;

  /** Ints of a row of {@code nodes}. */
  public static final int NODE_COLUMNS = 3;

  private final HnswParameters parameters;
  private final long seed;
  private final IntTable nodes;
  private final IntTable ground;
  private final IntTable upper;
  private final AtomicInteger upperRows = new AtomicInteger();
  private final AtomicInteger size = new AtomicInteger();
  private volatile long entry = NO_ENTRY;

  /**
   * The nodes that have copies; null while that is unknown. A filtered walk asks this of every node
   * that it rejects, and must not load the node's list for it.
   */
  private volatile @Nullable NodeBits withCopies = new NodeBits();

  /** Creates an empty graph, which may grow beyond the expected nodes. */
  public HnswGraph(HnswParameters parameters, long seed, int expectedNodes) {
    this.parameters = parameters;
    this.seed = seed;
    this.nodes = table(NODE_COLUMNS, expectedNodes);
    this.ground = table(parameters.maxM0(), expectedNodes);
    this.upper = table(parameters.maxM(), expectedNodes / parameters.m());
  }

  /** A table of unknown size grows by 16 KiB at a time: a node may have hundreds of tiny graphs. */
  private static IntTable table(int width, int expectedRows) {
    return new IntTable(width, expectedRows > 0 ? expectedRows : Math.max(1, 4096 / width));
  }

  /** Reads the tables of a graph that takes no more nodes; {@link #enter} makes it searchable. */
  HnswGraph(
      HnswParameters parameters,
      long seed,
      BlockFile file,
      ChecksummedInput input,
      int nodeCount,
      int upperRowCount,
      TablePlace place) {
    this.parameters = parameters;
    this.seed = seed;
    this.nodes = place.read(file, input, NODE_COLUMNS, nodeCount);
    this.ground = place.read(file, input, parameters.maxM0(), nodeCount);
    this.upper = place.read(file, input, parameters.maxM(), upperRowCount);
    this.size.set(nodeCount);
    this.upperRows.set(upperRowCount);
    this.withCopies = null;
  }

  /** Finds out whether a graph that was read has copies; until then it is taken to have some. */
  void findCopies() {
    NodeBits found = new NodeBits();
    IntStream.range(0, size()).filter(this::hasCopies).forEach(found::add);
    withCopies = found;
  }

  /** Says that a graph that was read is known to have no copies. */
  public void excludeCopies() {
    withCopies = new NodeBits();
  }

  private HnswGraph(HnswGraph complete) {
    this.parameters = complete.parameters;
    this.seed = complete.seed;
    this.nodes = complete.nodes.trimmed(complete.size());
    this.ground = complete.ground.trimmed(complete.size());
    this.upper = complete.upper.trimmed(complete.upperRows());
    this.upperRows.set(complete.upperRows());
    this.size.set(complete.size());
    this.entry = complete.entry;
    this.withCopies = complete.withCopies;
  }

  /** This graph, to which nobody adds nodes any more, without room for others. */
  public HnswGraph trimmed() {
    return new HnswGraph(this);
  }

  /** The parameters that the graph is built with. */
  public HnswParameters parameters() {
    return parameters;
  }

  /** The seed from which the levels of nodes are drawn. */
  public long seed() {
    return seed;
  }

  /** Nodes inserted completely. */
  public int size() {
    return size.get();
  }

  /** Adds one complete node to the {@link #size}. */
  public void countInserted() {
    size.incrementAndGet();
  }

  /** Level and node of the entry, packed; {@link #NO_ENTRY} in an empty graph. */
  public long entry() {
    return entry;
  }

  /** Unpacks the level of an {@link #entry}. */
  public static int entryLevel(long entry) {
    return (int) (entry >> 32);
  }

  /** Unpacks the node of an {@link #entry}. */
  public static int entryNode(long entry) {
    return (int) entry;
  }

  /** Makes a complete node the entry point of searches. */
  public void enter(int node, int level) {
    entry = ((long) level << 32) | node;
  }

  /** The level of a node: a function of seed and node, whatever the order of insertion. */
  public int drawLevel(int node) {
    // SplittableRandom mixes the seed well: neighbouring seeds give independent numbers.
    double uniform = 1 - new SplittableRandom(seed + node).nextDouble();
    return (int) Math.min(MAX_LEVEL, -Math.log(uniform) * parameters.levelMultiplier());
  }

  /** Makes room for a node with empty lists. Any thread; nobody else may know the node yet. */
  public void allocate(int node, int level) {
    nodes.ensureRows(node + 1);
    ground.ensureRows(node + 1);
    int firstRow = upperRows.getAndAdd(level);
    upper.ensureRows(firstRow + level);
    nodes.set(node, LEVEL, level);
    nodes.set(node, UPPER, firstRow);
  }

  /** The highest layer that has the node. */
  public int level(int node) {
    return nodes.get(node, LEVEL);
  }

  /** The node's parent; {@link IntTable#NONE} for the first node. */
  public int parent(int node) {
    return nodes.get(node, PARENT);
  }

  /** Records a node's parent; the caller adds the edges. */
  public void adopt(int node, int parent) {
    nodes.set(node, PARENT, parent);
  }

  /** Whether the ground edge between two nodes belongs to the parent tree. */
  public boolean isTreeEdge(int a, int b) {
    return parent(b) == a || parent(a) == b;
  }

  /** The table that holds the lists of a layer. */
  public IntTable links(int level) {
    return level == 0 ? ground : upper;
  }

  /** The row of a node's list in {@link #links}. */
  public int row(int node, int level) {
    return level == 0 ? node : nodes.get(node, UPPER) + level - 1;
  }

  /** Whether any node is a copy. */
  public boolean hasCopies() {
    NodeBits known = withCopies;
    return known == null || !known.isEmpty();
  }

  /** Whether a node has copies below it. */
  public boolean hasCopies(int node) {
    NodeBits known = withCopies;
    return (known == null || known.contains(node))
        && ground.get(node, ground.width() - 1) < IntTable.NONE;
  }

  /** The node that walks find for a node: itself, or what it is a copy of. */
  public int original(int node) {
    int original = node;
    while (isCopy(original)) {
      original = parent(original);
    }
    return original;
  }

  private boolean isCopy(int node) {
    int parent = parent(node);
    int column = ground.width() - 1;
    while (parent != IntTable.NONE && column >= 0 && ground.get(parent, column) < IntTable.NONE) {
      if (ground.get(parent, column) == FIRST_COPY - node) {
        return true;
      }
      column--;
    }
    return false;
  }

  /** Lists the copies just below a node and returns how many. */
  public int copies(int node, int[] into) {
    int end = ground.width() - 1;
    int count = 0;
    for (int copy = ground.get(node, end); copy < IntTable.NONE; ) {
      into[count++] = FIRST_COPY - copy;
      copy = count < ground.width() ? ground.get(node, end - count) : IntTable.NONE;
    }
    return count;
  }

  /** Makes a copy of a node that nobody else knows yet, without neighbours but its parent. */
  public void isolate(int node, int parent) {
    nodes.set(node, LEVEL, 0);
    nodes.set(node, PARENT, parent);
    ground.set(node, 0, parent);
  }

  /** Adds a copy below a node that has {@code count}, and room at the end of its row. */
  public void addCopy(int node, int count, int copy) {
    Objects.requireNonNull(withCopies, "a graph that was read takes no nodes").add(node);
    ground.set(node, ground.width() - 1 - count, FIRST_COPY - copy);
  }

  /** Elements of a list that are for neighbours. */
  public int room(int node, int level) {
    return links(level).width() - (level == 0 && hasCopies(node) ? 1 : 0);
  }

  /** Copies a list of neighbours to an array with room for a full one, and returns how many. */
  public int neighbors(int node, int level, int[] into) {
    IntTable table = links(level);
    int row = row(node, level);
    int[] chunk = table.chunk(row, into);
    int start = table.offset(row);
    for (int i = 0; i < table.width(); i++) {
      int neighbor = IntTable.load(chunk, start + i);
      if (neighbor < 0) {
        return i;
      }
      into[i] = neighbor;
    }
    return table.width();
  }

  /** Memory of the tables. */
  public long memoryBytes() {
    return nodes.memoryBytes() + ground.memoryBytes() + upper.memoryBytes();
  }

  /** Rows of {@code upper} in use. */
  int upperRows() {
    return upperRows.get();
  }

  /** Writes the tables of a graph that nobody is changing. */
  void writeTables(ChecksummedOutput output) {
    nodes.writeTo(output, size());
    ground.writeTo(output, size());
    upper.writeTo(output, upperRows());
  }
}
