package io.vicinal.core.kmeans;

import static io.vicinal.core.kmeans.CentroidPanels.LANES;

import io.vicinal.core.distance.CodeBlock;
import io.vicinal.core.distance.TileKernels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Ranks centroids for batches of vectors on the tile kernels. Immutable.
 *
 * <p>A vector's ranking does not depend on its batch, the width of the processor's vectors, or the
 * JIT compiler: tiles add their products in order, and nothing is summed across lanes. A retried
 * task relies on that to put each row into the same list.
 */
public final class CentroidScores {
  private static final int BLOCK = 32;
  private static final int CENTRE_SAMPLE = 15;

  /**
   * A centroid is crowded if its squared distance from the centre is so many times that from the
   * next centroid. Estimates are then off by a twentieth of the latter.
   */
  private static final int CROWDED = 16;

  /** Codes of smaller vectors lose their digits. */
  private static final float LEAST_ROOM = 0x1p-80f;

  private static final double MOST_CROWDED_SHARE = 0.02;

  private final CentroidPanels panels;

  /** A centroid's rank is its penalty less its product with the vector. */
  private final float[] penalties;

  private CentroidScores(CentroidPanels panels, float[] penalties) {
    this.panels = panels;
    this.penalties = penalties;
  }

  /** By Euclidean distance. */
  public static CentroidScores byDistance(float[][] centroids) {
    return byDistance(centroids, centreOf(centroids));
  }

  private static CentroidScores byDistance(float[][] centroids, float[] centre) {
    float[] penalties = new float[centroids.length];
    for (int list = 0; list < centroids.length; list++) {
      penalties[list] = squaredDistance(centroids[list], centre) / 2;
    }
    return new CentroidScores(new CentroidPanels.Floats(centroids, centre), penalties);
  }

  /**
   * By Euclidean distance, but faster: where centroids are far enough apart, it compares codes, and
   * may swap two that are about equally near.
   */
  public static CentroidScores byEstimatedDistance(float[][] centroids) {
    float[] centre = centreOf(centroids);
    CentroidScores exact = byDistance(centroids, centre);
    return centroids[0].length < CodeBlock.LEAST_DIMENSION || exact.areCrowded(centroids)
        ? exact
        : new CentroidScores(new CentroidPanels.Codes(centroids, centre), exact.penalties);
  }

  private boolean areCrowded(float[][] centroids) {
    List<Ranking> nearest = ranked(Arrays.asList(centroids), 2);
    int crowded = 0;
    for (int list = 0; list < centroids.length; list++) {
      int[] two = nearest.get(list).centroids();
      float[] next = centroids[two[two.length - 1]];
      float room = CROWDED * squaredDistance(centroids[list], next);
      boolean hasRoom = room > LEAST_ROOM && 2 * penalties[list] <= room;
      crowded += hasRoom ? 0 : 1;
    }
    return crowded > MOST_CROWDED_SHARE * centroids.length;
  }

  /** The same in every JVM; the order in which the kernels sum varies. */
  public static float squaredDistance(float[] a, float[] b) {
    float squares = 0;
    for (int i = 0; i < a.length; i++) {
      squares += (a[i] - b[i]) * (a[i] - b[i]);
    }
    return squares;
  }

  /** What is taken away from vectors and centroids, so that their products keep their digits. */
  private static float[] centreOf(float[][] centroids) {
    float[] median = new float[centroids[0].length];
    float[] some = new float[CENTRE_SAMPLE];
    for (int i = 0; i < median.length; i++) {
      for (int j = 0; j < some.length; j++) {
        some[j] = centroids[j * centroids.length / some.length][i];
      }
      Arrays.sort(some);
      median[i] = some[some.length / 2];
    }
    return median;
  }

  /** By inner product, the largest first. */
  public static CentroidScores byProduct(float[][] centroids) {
    float[] origin = new float[centroids[0].length];
    return new CentroidScores(
        new CentroidPanels.Floats(centroids, origin), new float[centroids.length]);
  }

  /** For each vector its best centroids, the very best first: so many, or all. */
  public int[][] best(List<float[]> vectors, int count) {
    return choose(vectors, new Selection(penalties.length, count)::least).toArray(int[][]::new);
  }

  /** As {@link #best}, all in order. */
  public List<Ranking> ranked(List<float[]> vectors, int count) {
    return choose(vectors, new Selection(penalties.length, count)::sorted);
  }

  private <T> List<T> choose(List<float[]> vectors, Function<float[], T> selection) {
    int room = TileKernels.wholeTiles(Math.min(BLOCK, vectors.size()));
    int panelCount = (penalties.length + LANES - 1) / LANES;
    CentroidPanels.Block block = panels.newBlock(room);
    float[] sums = new float[room * LANES];
    float[][] products = new float[room][panelCount * LANES];
    List<T> best = new ArrayList<>(vectors.size());
    for (int from = 0; from < vectors.size(); from += BLOCK) {
      int rows = Math.min(BLOCK, vectors.size() - from);
      block.load(vectors.subList(from, from + rows));
      for (int panel = 0; panel < panelCount; panel++) {
        block.compare(panel, sums);
        for (int row = 0; row < rows; row++) {
          System.arraycopy(sums, row * LANES, products[row], panel * LANES, LANES);
        }
      }
      for (int row = 0; row < rows; row++) {
        best.add(selection.apply(toRanks(products[row])));
      }
    }
    return best;
  }

  private float[] toRanks(float[] products) {
    for (int list = 0; list < penalties.length; list++) {
      products[list] = penalties[list] - products[list];
    }
    return products;
  }
}
