package io.vicinal.core.hnsw;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Compares queries with rows that pass by once, and that nobody has to hold: the exact k-NN join of
 * two streams. It has the tiles and the bounds of {@link ExactScan}, and leaves it to each {@link
 * Query} what to keep of the rows that are near enough.
 *
 * <pre>{@code
 * StreamingScan scan = StreamingScan.around(Metric.COSINE, queries);
 * StreamingScan.Panels panels = scan.pack(queries);
 * for (float[] row : rows) {
 *   scan.add(row);
 *   if (scan.isFull()) scan.compare(panels);
 * }
 * scan.compare(panels);
 * }</pre>
 *
 * <p>All vectors have one dimension and finite components, and are not zero under cosine. For one
 * thread.
 */
public final class StreamingScan {
  private final MetricDistance metric;
  private final int dimension;
  private final RankBounds bounds;
  private final float[] centre;
  private final RowBlock block;

  /** The rows of the block as ranks are computed from them: prepared, padded, with the centre. */
  private final float[] rows;

  /** A query, and who chooses its neighbours. */
  public interface Query {
    /** Its components; they are not changed. */
    float[] vector();

    /** The distance beyond which no row is wanted any more, or infinity. It never grows. */
    float farthest();

    /**
     * Takes a row. Every row within {@link #farthest} is offered, and a few that are just beyond.
     *
     * @param place of the row among those that were added since the last comparison, from 0
     */
    void offer(int place, float distance);
  }

  /** Queries that are compared with the same rows. */
  public static final class Panels {
    private final List<QueryPanel> panels;

    private Panels(List<QueryPanel> panels) {
      this.panels = panels;
    }
  }

  private StreamingScan(Metric metric, List<? extends Query> queries) {
    this.metric = MetricDistance.of(metric);
    this.dimension = queries.get(0).vector().length;
    this.bounds = new RankBounds(metric, IndexVectors.width(dimension));
    this.centre =
        Centre.of(
            bounds,
            dimension,
            queries.size(),
            (query, into) -> System.arraycopy(queries.get(query).vector(), 0, into, 0, dimension));
    this.block = new RowBlock(this.metric, bounds, centre, Integer.MAX_VALUE);
    this.rows = new float[block.rows.length * centre.length];
    Arrays.setAll(block.rows, place -> place);
  }

  /** A scan that is fastest for rows around these queries, of which there is one at least. */
  public static StreamingScan around(Metric metric, List<? extends Query> queries) {
    return new StreamingScan(metric, queries);
  }

  /** How many queries are packed side by side: fewer take as much memory and time. */
  public static int panelQueries() {
    return Kernels.best().tiles().panelQueries();
  }

  /** Lays queries out for the tiles; that takes two more copies of their vectors. */
  public Panels pack(List<? extends Query> queries) {
    List<QueryPanel> panels = new ArrayList<>();
    for (int from = 0; from < queries.size(); from += panelQueries()) {
      Contest[] contests =
          queries.subList(from, Math.min(queries.size(), from + panelQueries())).stream()
              .map(Contest::new)
              .toArray(Contest[]::new);
      List<float[]> prepared = Arrays.stream(contests).map(contest -> contest.prepared).toList();
      panels.add(new QueryPanel(metric.tiles(), bounds, prepared, centre, contests));
    }
    return new Panels(panels);
  }

  /** Copies a row, unless the scan {@link #isFull}. */
  public void add(float[] row) {
    int offset = block.size() * centre.length;
    prepare(row, rows, offset);
    block.add(rows, offset);
  }

  /** Whether the rows have to be compared before the next is added. */
  public boolean isFull() {
    return block.size() == block.rows.length;
  }

  /** Offers the rows that were added to the queries that they are near to, and forgets them. */
  public void compare(Panels queries) {
    if (block.size() > 0) {
      queries.panels.forEach(panel -> panel.compare(block));
      block.clear();
    }
  }

  private void prepare(float[] vector, float[] into, int offset) {
    System.arraycopy(vector, 0, into, offset, dimension);
    metric.prepare(into, offset, dimension);
  }

  /** Settles the rank of a row at once, for the row is gone after its block. */
  private final class Contest implements QueryContest {
    private final Query query;
    private final float[] prepared = new float[centre.length];
    private int farthest;

    Contest(Query query) {
      this.query = query;
      prepare(query.vector(), prepared, 0);
      this.farthest = wanted();
    }

    private int wanted() {
      float rank = metric.greatestRank(query.farthest());
      return rank == Float.POSITIVE_INFINITY ? Integer.MAX_VALUE : FloatOrder.sortable(rank);
    }

    @Override
    public int farthest() {
      return farthest;
    }

    @Override
    public boolean offer(int least, int most, int place) {
      int before = farthest;
      if (least <= before) {
        offer(place);
      }
      return farthest != before;
    }

    @Override
    public void offer(int place) {
      int width = centre.length;
      query.offer(place, metric.toDistance(metric.rank(prepared, 0, rows, place * width, width)));
      farthest = wanted();
    }
  }
}
