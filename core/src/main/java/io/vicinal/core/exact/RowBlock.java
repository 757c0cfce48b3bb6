package io.vicinal.core.exact;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.distance.TileKernels;
import io.vicinal.core.vector.IndexVectors;
import java.util.Arrays;

/**
 * Copies some rows side by side, and scores them for one panel of queries after the other. One
 * thread.
 */
final class RowBlock {
  /** Floats of a block at most, where a tile has fewer: half a second-level cache of 512 KiB. */
  private static final int FLOATS = 1 << 16;

  private static final int MOST_ROWS = 256;

  private final Metric metric;
  private final RankBounds bounds;
  private final TileKernels tiles;

  /** The rows in slices of about as many components each, and the centre in the same ones. */
  private final float[][] slices;

  private final float[][] centres;
  private final float[] biases;
  private final float[] squaredLengths;

  /** The ordinals of the rows, to be filled by who {@linkplain #add adds} them. */
  final int[] rows;

  /** The sums of a tile, by row, then query. */
  final float[] sums;

  private int size;
  private double longest;

  /**
   * A block without rows.
   *
   * @param centre taken away from each row, and as wide as a padded one
   * @param share of a thread in all rows: a block has no more, so that each thread gets one
   */
  RowBlock(MetricDistance metric, RankBounds bounds, float[] centre, int share) {
    this.metric = metric.metric();
    this.bounds = bounds;
    this.tiles = metric.tiles();
    this.centres = sliced(centre, tiles.sliceWidth());
    int room = room(centre.length, share);
    this.slices = new float[centres.length][room * tiles.sliceWidth()];
    this.biases = new float[room];
    this.squaredLengths = new float[room];
    this.rows = new int[room];
    this.sums = new float[room * tiles.panelQueries()];
  }

  private static float[][] sliced(float[] vector, int most) {
    int count = (vector.length + most - 1) / most;
    int width = IndexVectors.width((vector.length + count - 1) / count);
    float[][] slices = new float[count][];
    Arrays.setAll(
        slices,
        i -> Arrays.copyOfRange(vector, i * width, Math.min(vector.length, (i + 1) * width)));
    return slices;
  }

  private static int room(int width, int share) {
    int most = Math.min(Math.min(MOST_ROWS, FLOATS / width), share);
    return Math.max(1, most / TileKernels.TILE_ROWS) * TileKernels.TILE_ROWS;
  }

  /** Takes another centre away from the rows that are added from now on. */
  void centreOn(float[] centre) {
    int at = 0;
    for (float[] slice : centres) {
      System.arraycopy(centre, at, slice, 0, slice.length);
      at += slice.length;
    }
  }

  /** Forgets the rows. */
  void clear() {
    longest = 0;
    size = 0;
  }

  /** Copies a prepared, padded row; there is room for as many as {@link #rows} has. */
  void add(float[] array, int offset) {
    float squares = 0;
    int at = offset;
    for (int i = 0; i < slices.length; i++) {
      squares += tiles.centre(array, at, centres[i], slices[i], size * tiles.sliceWidth());
      at += centres[i].length;
    }
    squaredLengths[size] = squares;
    biases[size++] = bounds.bias(squares);
    // NaN, of components that overflow, is passed on by max.
    longest = Math.max(longest, bounds.length(squares));
  }

  int size() {
    return size;
  }

  /** The length of the longest row at most, less the centre; may be no number. */
  double longest() {
    return longest;
  }

  /** The squared length of a row, less the centre. */
  float squares(int index) {
    return squaredLengths[index];
  }

  /** What is to be added to the sums of a row to get its scores. */
  float bias(int index) {
    return biases[index];
  }

  /** Computes the {@link #sums} for a panel. */
  void compare(float[] panel) {
    compare(panel, sums);
  }

  /** Computes the sums for a panel into another array, which has the length of {@link #sums}. */
  void compare(float[] panel, float[] into) {
    // Nobody looks at the sums of what the last tile has beyond the rows.
    int count = TileKernels.wholeTiles(size);
    Arrays.fill(into, 0, count * tiles.panelQueries(), 0);
    int first = 0;
    for (int i = 0; i < slices.length; i++) {
      int width = centres[i].length;
      switch (metric) {
        case EUCLIDEAN, COSINE, DOT -> tiles.products(slices[i], count, panel, first, width, into);
        case MANHATTAN -> tiles.differences(slices[i], count, panel, first, width, into);
      }
      first += width;
    }
  }
}
