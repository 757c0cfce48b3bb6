package io.vicinal.core.exact;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.CodeBlock;
import io.vicinal.core.distance.CodeTileKernels.Slice;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.distance.TileKernels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes the sums of a {@link StreamingScan}: a block of queries against each panel of a run of
 * rows. For one thread.
 *
 * <p>Where it pays, the sums are upper bounds from a {@link CodeBlock}. Those take about half the
 * time, and let more rows pass that are too far. How many depends on the data, so the scan keeps an
 * account: pairs of codes earn credit, and false positives spend it. In debt it compares floats,
 * which earn so little that trying codes again costs a few per cent at most.
 */
final class ScanTiles {
  private static final int BLOCK_QUERIES = 128;

  /** The centre is the median of three means of so many rows: one outlier does not move it. */
  private static final int MEAN_ROWS = 5;

  /** Encoding a vector costs about what codes save on so many of its pairs. */
  private static final int LEAST_CODED_PAIRS = 48;

  /** So many pairs of codes save the time that a false positive takes. */
  private static final int PAIRS_OF_A_MISS = 24;

  private static final int FLOAT_PAIRS_OF_A_MISS = 32 * PAIRS_OF_A_MISS;
  private static final int MOST_CREDIT = 1 << 18;

  private final TileKernels tiles;
  private final RankBounds bounds;
  private final float[][] rows;
  private final int[] places;
  private final float[] centre;
  private final float[][] means;
  private final Panels panels;
  private final RowBlock block;
  private final List<Slice[]> codePanels = new ArrayList<>();
  private final CodeBlock codeBlock;
  private final float[] squares;

  private boolean mayCode;
  private int size;
  private boolean rowsAreCoded;
  private boolean rowsArePacked;
  private boolean coded;
  private double credit = MOST_CREDIT;

  /** Tiles over the first so many components of the rows that will be in an array. */
  ScanTiles(Metric metric, RankBounds bounds, int width, float[][] rows) {
    MetricDistance distance = MetricDistance.of(metric);
    this.tiles = distance.tiles();
    this.bounds = bounds;
    this.mayCode =
        metric != Metric.MANHATTAN && width >= CodeBlock.LEAST_DIMENSION && tiles.codesPay();
    this.rows = rows;
    this.places = IntStream.range(0, rows.length).toArray();
    this.centre = new float[width];
    this.means = new float[3][width];
    this.panels = new Panels(tiles, bounds, width);
    this.block = new RowBlock(distance, bounds, centre, BLOCK_QUERIES);
    this.codeBlock = new CodeBlock(tiles, CodeBlock.Products.UPPER_BOUNDS, width, room());
    this.squares = new float[room()];
  }

  void avoidCodes() {
    mayCode = false;
  }

  /** Queries of a block at most. */
  int room() {
    return block.rows.length;
  }

  /** Takes so many rows as the run, for so many queries in all. */
  void setRows(int count, int queries) {
    size = count;
    if (bounds.usesCentre()) {
      findCentre();
    }
    rowsAreCoded = mayCode && Math.min(size, queries) >= LEAST_CODED_PAIRS;
    if (rowsAreCoded) {
      encodeRows();
    } else {
      packRows();
    }
  }

  private void packRows() {
    panels.fill((row, place) -> place.set(rows[row], 0), places, 0, size, centre);
    rowsArePacked = true;
  }

  /** As {@link Centre}, but cheap enough for a run of a few rows. */
  private void findCentre() {
    int each = size < LEAST_CODED_PAIRS ? 1 : MEAN_ROWS;
    for (int mean = 0; mean < means.length; mean++) {
      float[] sum = means[mean];
      Arrays.fill(sum, 0);
      for (int j = 0; j < each; j++) {
        float[] row = rows[(j * means.length + mean) * size / (each * means.length)];
        float weight = 1f / each;
        for (int i = 0; i < sum.length; i++) {
          sum[i] += weight * row[i];
        }
      }
    }
    for (int i = 0; i < centre.length; i++) {
      float a = means[0][i];
      float b = means[1][i];
      centre[i] = Math.max(Math.min(a, b), Math.min(Math.max(a, b), means[2][i]));
    }
    block.centreOn(centre);
  }

  /** Leaves the floats unpacked, since most runs never compare them. */
  private void encodeRows() {
    int lanes = tiles.panelQueries();
    panels.reset(size, centre);
    rowsArePacked = false;
    codeBlock.clear();
    for (int panel = 0; panel * lanes < size; panel++) {
      for (int row = panel * lanes; row < Math.min(size, (panel + 1) * lanes); row++) {
        panels.measure(row, encode(rows[row]));
      }
      if (panel == codePanels.size()) {
        codePanels.add(codeBlock.newPanel());
      }
      codeBlock.moveTo(codePanels.get(panel));
    }
  }

  /** Returns its squared length, less the centre. */
  private float encode(float[] vector) {
    float squared = tiles.centre(vector, 0, centre, codeBlock.stage(), 0);
    codeBlock.add();
    return squared;
  }

  /** Takes so many queries as the block. */
  void setQueries(float[][] queries, int count) {
    coded = rowsAreCoded && credit >= 0;
    if (!coded && !rowsArePacked) {
      packRows();
    }
    double earned = (double) size * count / (coded ? PAIRS_OF_A_MISS : FLOAT_PAIRS_OF_A_MISS);
    credit = Math.min(MOST_CREDIT, credit + earned);
    codeBlock.clear();
    block.clear();
    for (int i = 0; i < count; i++) {
      if (coded) {
        squares[i] = encode(queries[i]);
      } else {
        block.add(queries[i], 0);
        squares[i] = block.squares(i);
      }
    }
  }

  /** Computes the sums of the block with a panel, by query. They are valid until the next call. */
  float[] compare(int panel) {
    if (coded) {
      codeBlock.compare(codePanels.get(panel), block.sums);
    } else {
      block.compare(panels.packed(panel));
    }
    return block.sums;
  }

  /** Counts pairs that the sums of this block have let pass although they are too far. */
  void missed(int pairs) {
    credit -= coded ? pairs : 0;
  }

  /** The squared length of a query of the block, less the centre. */
  float squares(int index) {
    return squares[index];
  }

  /** See {@link Panels#longest}. */
  double longest() {
    return panels.longest();
  }

  /** See {@link Panels#penalties}. */
  float[] penalties(int panel) {
    return panels.penalties(panel);
  }
}
