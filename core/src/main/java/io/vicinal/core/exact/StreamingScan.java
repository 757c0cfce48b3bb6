package io.vicinal.core.exact;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.distance.Quickselect;
import io.vicinal.core.distance.TileKernels;
import io.vicinal.core.vector.IndexVectors;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares queries with rows that pass by once, and that nobody has to hold: the kernel of k-NN
 * joins. It has the tiles and the bounds of {@link ExactScan}, and leaves it to the {@link Queries}
 * what to keep of the rows that are near enough.
 *
 * <pre>{@code
 * StreamingScan scan = new StreamingScan(Metric.COSINE, dimension, k, null);
 * for (float[] row : rows) {
 *   scan.add(scan.prepare(row));
 *   if (scan.isFull()) scan.compare(queries, numbers);
 * }
 * scan.compare(queries, numbers);
 * }</pre>
 *
 * <p>With a {@link Reduction}, the tiles compare reduced vectors. The same rows are offered, and
 * more that are too far. The same holds where {@link ScanTiles} compares codes.
 *
 * <p>All vectors have one dimension and finite components, and are not zero under cosine. For one
 * thread.
 *
 * <p>Implementation note: the rows are transposed into panels, and the queries are only copied. So
 * each run of rows can meet other queries at little cost, as the lists of an IVF join do.
 */
public final class StreamingScan {
  /** Copying a query costs as much as comparing it with a few dozen rows. */
  private static final int MOST_ROWS = 1024;

  private static final int MOST_FLOATS = 1 << 20;
  private static final int MOST_CANDIDATES = 272;
  private static final int LINE_FLOATS = 16;

  private final MetricDistance metric;
  private final TileKernels tiles;
  private final RankBounds bounds;
  private final Reduction.@Nullable Projector projector;

  /** Where the full vector begins in a prepared one, after the reduced, and its padded length. */
  private final int offset;

  private final int width;

  /** The tiles compare so many components of a prepared vector. */
  private final int compared;

  private final float[][] rows;
  private final ScanTiles products;

  /** For each query of the block, the least score of a row that it may want. */
  private final float[] limits;

  private final double[] slacks;
  private final int[] numbers;
  private final float[][] gathered;

  /** For each query of the block, the places and scores of the rows that have reached its limit. */
  private final long[][] candidates;

  private final int[] counts;
  private final int[] reached;
  private final float[] farthest;

  /** Pairs that wait for their distance: the index of a query times MOST_ROWS, and a place. */
  private final int[] pairs = new int[MOST_ROWS];

  private final float[] distances = new float[MOST_ROWS];
  private int waiting;

  /** How far rounding may put a cosine distance below half the squared Euclidean one. */
  private final float cosineSlack;

  private final int k;
  private int size;
  private int blockSize;

  @SuppressWarnings("UnusedVariable") // Keeps the compiler from dropping the loads that prefetch.
  private int touched;

  /** Numbered queries, and who chooses their neighbours. */
  public interface Queries {
    /** Its components, {@linkplain #prepare prepared} and {@linkplain #reduce reduced}. */
    float[] vector(int query);

    /** The distance beyond which no row is wanted any more, or infinity. */
    float farthest(int query);

    /**
     * Takes a row. Every row within {@link #farthest} is offered, and some that are beyond.
     *
     * @param place of the row among those that were added since the last comparison, from 0
     */
    void offer(int query, int place, float distance);

    /** Reads the memory that an offer will need, and returns any number that depends on it. */
    default int prefetch(int query) {
      return 0;
    }
  }

  /** The rows of a comparison, by place, where they want neighbours among the queries, too. */
  public interface Rows {
    /** The distance beyond which a row wants no query any more, or infinity. */
    float farthest(int place);

    /** Whether a row would take a query that is near enough; asked before their distance. */
    boolean considers(int place, int query);

    /** Takes a query. Each considered one within {@link #farthest} is offered, and some beyond. */
    void offer(int place, int query, float distance);
  }

  /**
   * A scan without rows, which is fastest for queries that want k of them.
   *
   * @param reduction only for a metric that it {@linkplain Reduction#supports supports}
   */
  public StreamingScan(Metric metric, int dimension, int k, @Nullable Reduction reduction) {
    this.metric = MetricDistance.of(metric);
    this.projector = reduction == null ? null : reduction.new Projector();
    this.offset = reduction == null ? 0 : reduction.dimension();
    this.width = IndexVectors.width(dimension);
    this.compared = reduction == null ? width : offset;
    // Cosine, too, is compared as a distance around a centre, where codes are more precise.
    Metric ofTiles = metric == Metric.COSINE ? Metric.EUCLIDEAN : metric;
    this.tiles = this.metric.tiles();
    this.bounds = new RankBounds(ofTiles, compared);
    this.rows =
        new float[Math.max(tiles.panelQueries(), Math.min(MOST_ROWS, MOST_FLOATS / width))][];
    this.products = new ScanTiles(ofTiles, bounds, compared, rows);
    this.limits = new float[products.room()];
    this.slacks = new double[limits.length];
    this.numbers = new int[limits.length];
    this.gathered = new float[limits.length][];
    this.candidates = new long[limits.length][MOST_CANDIDATES];
    this.counts = new int[limits.length];
    this.reached = new int[limits.length];
    this.farthest = new float[limits.length];
    this.cosineSlack = (float) new RankBounds(Metric.DOT, width).slack(1, 1);
    this.k = k;
  }

  /** Compares floats from now on, so that only a reduction offers rows that are much too far. */
  public void avoidCodes() {
    products.avoidCodes();
  }

  /** A vector in the form that is compared. The argument may be changed and returned. */
  public float[] prepare(float[] vector) {
    metric.prepare(vector, 0, vector.length);
    if (vector.length == offset + width) {
      return vector;
    }
    float[] padded = new float[offset + width];
    System.arraycopy(vector, 0, padded, offset, vector.length);
    return padded;
  }

  /** Adds their reduced form to prepared queries, if the scan has a reduction. */
  public void reduce(List<float[]> prepared) {
    if (projector != null) {
      projector.reduce(prepared);
    }
  }

  /** Holds a prepared row until the next comparison; the scan must not be {@link #isFull full}. */
  public void add(float[] row) {
    rows[size++] = row;
  }

  /** Whether a prepared row equals the last one that waits for a comparison. */
  public boolean endsWith(float[] row) {
    return size > 0 && Arrays.equals(rows[size - 1], row);
  }

  /** Whether the rows have to be compared before the next is added. */
  public boolean isFull() {
    return size == rows.length;
  }

  /**
   * Offers the rows that were added to the queries that they are near to, and forgets them.
   *
   * @param asking the numbers of the queries that take part
   * @return the number of pairs
   */
  public long compare(Queries queries, int[] asking) {
    return compare(queries, asking, null);
  }

  /** Offers the added rows to the queries and, from the same products, the queries to the rows. */
  public long compare(Queries queries, int[] asking, @Nullable Rows wanting) {
    if (size == 0) {
      return 0;
    }
    reduce(Arrays.asList(rows).subList(0, size));
    products.setRows(size, asking.length);
    Mirror mirror = wanting == null ? null : new Mirror(wanting);
    for (int from = 0; from < asking.length; from += numbers.length) {
      blockSize = Math.min(numbers.length, asking.length - from);
      System.arraycopy(asking, from, numbers, 0, blockSize);
      gather(queries, blockSize);
      load(queries, blockSize);
      if (mirror != null) {
        mirror.load();
      }
      compareBlock(queries, mirror);
    }
    long all = (long) size * asking.length;
    size = 0;
    return all;
  }

  private void compareBlock(Queries queries, @Nullable Mirror mirror) {
    for (int panel = 0; panel * tiles.panelQueries() < size; panel++) {
      float[] sums = products.compare(panel);
      if (mirror != null) {
        mirror.offerReaching(sums, panel);
      }
      int count = findReached(sums, products.penalties(panel));
      int most = 0;
      for (int i = 0; i < count; i++) {
        collect(sums, reached[i], panel);
        most = Math.max(most, counts[reached[i]]);
      }
      if (most > MOST_CANDIDATES - tiles.panelQueries()) {
        offerCandidates(queries);
      }
    }
    offerCandidates(queries);
  }

  /** Notes the queries whose limit some row of the panel reaches, and returns how many they are. */
  private int findReached(float[] sums, float[] penalties) {
    int count = 0;
    for (int i = 0; i < blockSize; i++) {
      reached[count] = i;
      count += tiles.reaches(sums, i, -limits[i], penalties) ? 1 : 0;
    }
    return count;
  }

  /** In short loops of their own, the cache misses of many queries overlap. */
  private void gather(Queries queries, int count) {
    for (int i = 0; i < count; i++) {
      gathered[i] = queries.vector(numbers[i]);
      farthest[i] = queries.farthest(numbers[i]);
    }
    int bits = 0;
    for (int at = 0; at < compared + LINE_FLOATS; at += LINE_FLOATS) {
      for (int i = 0; i < count; i++) {
        bits |= Float.floatToRawIntBits(gathered[i][Math.min(at, compared - 1)]);
      }
    }
    touched = bits;
  }

  private void load(Queries queries, int count) {
    products.setQueries(gathered, count);
    for (int i = 0; i < count; i++) {
      double length = bounds.length(products.squares(i));
      // No for NaN, too.
      if (length + products.longest() <= RankBounds.LONGEST) {
        slacks[i] = bounds.slack(length, products.longest());
        setLimit(i, farthest[i]);
      } else {
        limits[i] = Float.NaN; // Its scores may overflow, and none reaches this.
        for (int place = 0; place < size; place++) {
          enqueue(queries, i, place);
        }
      }
    }
  }

  /** Notes the rows of a panel that reach the limit of a query. */
  private void collect(float[] sums, int index, int panel) {
    float[] penalties = products.penalties(panel);
    int first = panel * penalties.length;
    int at = index * penalties.length;
    for (int lanes = tiles.reaching(sums, index, -limits[index], penalties);
        lanes != 0;
        lanes &= lanes - 1) {
      int lane = Integer.numberOfTrailingZeros(lanes);
      if (first + lane < size) {
        candidates[index][counts[index]++] =
            candidate(sums[at + lane] - penalties[lane], first + lane);
      }
    }
  }

  /** The best k of each query go first: their distances mostly spare the others theirs. */
  private void offerCandidates(Queries queries) {
    int count = 0;
    for (int i = 0; i < blockSize; i++) {
      reached[count] = i;
      count += Math.min(1, counts[i]);
    }
    prefetch(queries, count);
    for (int i = 0; i < count; i++) {
      enqueueBest(queries, reached[i]);
    }
    offerWaiting(queries);
    for (int i = 0; i < count; i++) {
      enqueueRest(queries, reached[i]);
    }
    offerWaiting(queries);
  }

  private void prefetch(Queries queries, int count) {
    int bits = 0;
    for (int i = 0; i < count; i++) {
      bits |= queries.prefetch(numbers[reached[i]]);
    }
    for (int at = offset + width - 1; at >= compared; at -= LINE_FLOATS) {
      for (int i = 0; i < count; i++) {
        bits |= Float.floatToRawIntBits(gathered[reached[i]][at]);
      }
    }
    touched = bits;
  }

  private void enqueueBest(Queries queries, int index) {
    if (counts[index] > k) {
      Quickselect.select(candidates[index], 0, counts[index], k - 1);
    }
    for (int i = 0; i < Math.min(k, counts[index]); i++) {
      enqueue(queries, index, place(candidates[index][i]));
    }
  }

  private void enqueueRest(Queries queries, int index) {
    long[] own = candidates[index];
    int count = counts[index];
    counts[index] = 0;
    setLimit(index, queries.farthest(numbers[index]));
    long worst = candidate(limits[index], MOST_ROWS - 1);
    for (int i = k, batch = 1, taken = 0; i < count; i++) {
      if (own[i] <= worst) {
        enqueue(queries, index, place(own[i]));
        // A condition may have refused some of the best, and left the limit far too low.
        if (++taken == batch && count - i > k) {
          offerWaiting(queries);
          setLimit(index, queries.farthest(numbers[index]));
          worst = candidate(limits[index], MOST_ROWS - 1);
          batch *= 2;
        }
      }
    }
  }

  private static int place(long candidate) {
    return (int) candidate & (MOST_ROWS - 1);
  }

  /** The greater its score, the less it is. */
  private static long candidate(float score, int place) {
    return (long) FloatOrder.sortable(-score) * MOST_ROWS + place;
  }

  private void enqueue(Queries queries, int index, int place) {
    pairs[waiting++] = index * MOST_ROWS + place;
    if (waiting == pairs.length) {
      offerWaiting(queries);
    }
  }

  /** Distances overlap in a loop without the mispredicted branches of the offers. */
  private void offerWaiting(Queries queries) {
    int missed = 0;
    for (int i = 0; i < waiting; i++) {
      float[] query = gathered[pairs[i] / MOST_ROWS];
      distances[i] =
          metric.toDistance(metric.rank(query, offset, rows[place(pairs[i])], offset, width));
      missed += distances[i] > farthest[pairs[i] / MOST_ROWS] ? 1 : 0;
    }
    products.missed(missed);
    for (int i = 0; i < waiting; i++) {
      queries.offer(numbers[pairs[i] / MOST_ROWS], place(pairs[i]), distances[i]);
    }
    waiting = 0;
  }

  private void setLimit(int index, float distance) {
    farthest[index] = distance;
    limits[index] =
        bounds.limit(rankInTiles(distance), slacks[index], bounds.base(products.squares(index)));
  }

  /** A rank of the compared vectors that no pair within a distance exceeds. */
  private float rankInTiles(float distance) {
    float rank = metric.greatestRank(distance);
    if (metric.metric() == Metric.COSINE) {
      rank = Math.nextUp(2 * (rank + cosineSlack));
    }
    return projector == null ? rank : projector.bound(rank);
  }

  /**
   * Tests the sums of a tile against the distances of the rows. The limit of a score is linear in
   * the rank, so it falls into a part of the query and a part of the row, as the tiles need it.
   */
  private final class Mirror {
    private final Rows wanting;
    private final int lanes = tiles.panelQueries();
    private final float[][] thresholds = new float[(size + lanes - 1) / lanes][lanes];
    private final float[] biases = new float[numbers.length];

    /** For the rows in the panels. */
    Mirror(Rows wanting) {
      this.wanting = wanting;
      Arrays.fill(thresholds[thresholds.length - 1], Float.POSITIVE_INFINITY);
      for (int place = 0; place < size; place++) {
        setThreshold(place);
      }
    }

    /** For the queries in the block. */
    void load() {
      for (int i = 0; i < blockSize; i++) {
        double length = bounds.length(products.squares(i));
        if (length + products.longest() <= RankBounds.LONGEST) {
          double slack = bounds.slack(length, products.longest());
          biases[i] = -bounds.limit(0, slack, bounds.base(products.squares(i)));
        } else {
          biases[i] = Float.NaN; // Its scores may overflow, and none reaches a threshold.
          for (int place = 0; place < size; place++) {
            offer(i, place);
          }
        }
      }
    }

    void offerReaching(float[] sums, int panel) {
      float[] own = thresholds[panel];
      for (int i = 0; i < blockSize; i++) {
        if (tiles.reaches(sums, i, biases[i], own)) {
          for (int bits = tiles.reaching(sums, i, biases[i], own); bits != 0; bits &= bits - 1) {
            offer(i, panel * lanes + Integer.numberOfTrailingZeros(bits));
          }
        }
      }
    }

    private void offer(int index, int place) {
      if (place < size && wanting.considers(place, numbers[index])) {
        float rank = metric.rank(rows[place], offset, gathered[index], offset, width);
        float distance = metric.toDistance(rank);
        products.missed(distance > wanting.farthest(place) ? 1 : 0);
        wanting.offer(place, numbers[index], distance);
        setThreshold(place);
      }
    }

    private void setThreshold(int place) {
      float limit = bounds.limit(rankInTiles(wanting.farthest(place)), 0, 0);
      thresholds[place / lanes][place % lanes] =
          Math.nextDown(products.penalties(place / lanes)[place % lanes] + limit);
    }
  }
}
