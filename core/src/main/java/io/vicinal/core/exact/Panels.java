package io.vicinal.core.exact;

import io.vicinal.core.distance.TileKernels;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.RowPlace;
import java.util.Arrays;

/**
 * Packs centred vectors into the panels of {@link TileKernels}. One thread fills them; any may read
 * them afterwards.
 */
public final class Panels {
  /** Says where the padded vector with a number lies. */
  public interface Source {
    void locate(int number, RowPlace place);
  }

  /** A cache line between the rows of a stage spreads them over the sets of the cache. */
  private static final int GAP = 16;

  private final TileKernels tiles;
  private final RankBounds bounds;
  private final int lanes;
  private final RowPlace place = new RowPlace();

  /** The vectors of one panel, side by side. */
  private final float[] stage;

  private float[] centre = {};
  private float[][] packed = {};
  private float[][] penalties = {};
  private int[] numbers = {};
  private int size;
  private double longest;

  public Panels(IndexVectors vectors) {
    this(vectors.metric().tiles(), PairScan.bounds(vectors), vectors.width());
  }

  Panels(TileKernels tiles, RankBounds bounds, int width) {
    this.tiles = tiles;
    this.bounds = bounds;
    this.lanes = tiles.panelQueries();
    this.stage = new float[lanes * (width + GAP)];
  }

  /**
   * Replaces the vectors by those with the numbers {@code all[from .. to − 1]}.
   *
   * @param middle taken away from each; near them, so that their products keep their digits
   */
  public Panels fill(Source source, int[] all, int from, int to, float[] middle) {
    reset(to - from, middle);
    numbers = Arrays.copyOfRange(all, from, to);
    for (int panel = 0; panel * lanes < size; panel++) {
      pack(source, panel);
    }
    return this;
  }

  /**
   * Replaces the vectors by so many that are not packed. Once the caller has {@linkplain #measure
   * measured} each of them, their penalties and the longest length are known.
   */
  void reset(int count, float[] middle) {
    centre = middle;
    size = count;
    longest = 0;
    int panels = (size + lanes - 1) / lanes;
    int had = packed.length;
    if (had < panels) {
      packed = Arrays.copyOf(packed, panels);
      penalties = Arrays.copyOf(penalties, panels);
      for (int panel = had; panel < panels; panel++) {
        packed[panel] = new float[lanes * middle.length];
        penalties[panel] = new float[lanes];
      }
    }
    for (int panel = 0; panel < panels; panel++) {
      Arrays.fill(penalties[panel], Float.POSITIVE_INFINITY);
    }
  }

  /** Notes the squared length of the vector at an index, less the centre. */
  void measure(int index, float squares) {
    penalties[index / lanes][index % lanes] = -bounds.bias(squares);
    longest = Math.max(longest, bounds.length(squares));
  }

  private void pack(Source source, int panel) {
    int stride = centre.length + GAP;
    int count = Math.min(lanes, size - panel * lanes);
    for (int lane = 0; lane < count; lane++) {
      source.locate(numbers[panel * lanes + lane], place);
      float squares = tiles.centre(place.array(), place.offset(), centre, stage, lane * stride);
      measure(panel * lanes + lane, squares);
    }
    for (int lane = 0; lane < count; lane += 4) {
      transposeFour(stage, lane * stride, stride, packed[panel], lane, lanes);
    }
  }

  private static void transposeFour(
      float[] rows, int first, int stride, float[] panel, int lane, int lanes) {
    for (int i = 0; i < stride - GAP; i++) {
      int at = i * lanes + lane;
      panel[at] = rows[first + i];
      panel[at + 1] = rows[first + stride + i];
      panel[at + 2] = rows[first + 2 * stride + i];
      panel[at + 3] = rows[first + 3 * stride + i];
    }
  }

  int size() {
    return size;
  }

  /** The length of the longest vector at most, less the centre; may be no number. */
  double longest() {
    return longest;
  }

  float[] centre() {
    return centre;
  }

  /** The numbers of the vectors, in their order. */
  int[] numbers() {
    return numbers;
  }

  float[] packed(int panel) {
    return packed[panel];
  }

  /** What is taken away from the sums of each vector of a panel to get its scores. */
  float[] penalties(int panel) {
    return penalties[panel];
  }
}
