package io.vicinal.core.kmeans;

import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.TileKernels;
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

  private final TileKernels tiles = Kernels.best().tiles();
  private final int lanes = tiles.panelQueries();

  /** Taken away from vectors and centroids, so that their products keep their digits. */
  private final float[] centre;

  private final float[][] panels;

  /** A centroid's rank is its penalty less its product with the vector. */
  private final float[] penalties;

  private CentroidScores(float[][] centroids, float[] centre, float lengthWeight) {
    this.centre = centre;
    this.panels = new float[(centroids.length + lanes - 1) / lanes][lanes * centre.length];
    this.penalties = new float[centroids.length];
    for (int list = 0; list < centroids.length; list++) {
      float[] panel = panels[list / lanes];
      int lane = list % lanes;
      float squares = 0;
      for (int i = 0; i < centre.length; i++) {
        float component = centroids[list][i] - centre[i];
        panel[i * lanes + lane] = component;
        squares += component * component;
      }
      penalties[list] = lengthWeight * squares;
    }
  }

  /** By Euclidean distance. */
  public static CentroidScores byDistance(float[][] centroids) {
    float[] median = new float[centroids[0].length];
    float[] some = new float[CENTRE_SAMPLE];
    for (int i = 0; i < median.length; i++) {
      for (int j = 0; j < some.length; j++) {
        some[j] = centroids[j * centroids.length / some.length][i];
      }
      Arrays.sort(some);
      median[i] = some[some.length / 2];
    }
    return new CentroidScores(centroids, median, 0.5f);
  }

  /** By inner product, the largest first. */
  public static CentroidScores byProduct(float[][] centroids) {
    return new CentroidScores(centroids, new float[centroids[0].length], 0);
  }

  /** For each vector its best centroids, the very best first: so many, or all. */
  public int[][] best(List<float[]> vectors, int count) {
    return choose(vectors, new Selection(penalties.length, count)::least);
  }

  /** As {@link #best}, all in order. */
  public int[][] ranked(List<float[]> vectors, int count) {
    return choose(vectors, new Selection(penalties.length, count)::sorted);
  }

  private int[][] choose(List<float[]> vectors, Function<float[], int[]> selection) {
    int width = tiles.sliceWidth();
    int room = wholeTiles(Math.min(BLOCK, vectors.size()));
    float[][] slices = new float[(centre.length + width - 1) / width][room * width];
    float[][] ranks = new float[room][panels.length * lanes];
    int[][] best = new int[vectors.size()][];
    for (int from = 0; from < best.length; from += BLOCK) {
      int rows = Math.min(BLOCK, best.length - from);
      for (int row = 0; row < rows; row++) {
        slice(vectors.get(from + row), slices, row);
      }
      multiply(slices, rows, ranks);
      for (int row = 0; row < rows; row++) {
        best[from + row] = selection.apply(toRanks(ranks[row]));
      }
    }
    return best;
  }

  private void slice(float[] vector, float[][] slices, int row) {
    int width = tiles.sliceWidth();
    for (int first = 0; first < centre.length; first += width) {
      float[] slice = slices[first / width];
      for (int i = first; i < Math.min(centre.length, first + width); i++) {
        slice[row * width + i - first] = vector[i] - centre[i];
      }
    }
  }

  private void multiply(float[][] slices, int rows, float[][] products) {
    int width = tiles.sliceWidth();
    float[] sums = new float[wholeTiles(rows) * lanes];
    for (int panel = 0; panel < panels.length; panel++) {
      Arrays.fill(sums, 0);
      for (int first = 0; first < centre.length; first += width) {
        int components = Math.min(width, centre.length - first);
        products(slices[first / width], wholeTiles(rows), panels[panel], first, components, sums);
      }
      for (int row = 0; row < rows; row++) {
        System.arraycopy(sums, row * lanes, products[row], panel * lanes, lanes);
      }
    }
  }

  /** The scalar tiles round each product, so a JVM without the Vector API fuses in float64. */
  private void products(
      float[] slice, int rows, float[] panel, int first, int width, float[] sums) {
    if (Kernels.best() != Kernels.scalar()) {
      tiles.products(slice, rows, panel, first, width, sums);
      return;
    }
    for (int row = 0; row < rows; row++) {
      for (int i = 0; i < width; i++) {
        double component = slice[row * tiles.sliceWidth() + i];
        for (int lane = 0; lane < lanes; lane++) {
          int at = row * lanes + lane;
          sums[at] = (float) (component * panel[(first + i) * lanes + lane] + sums[at]);
        }
      }
    }
  }

  private float[] toRanks(float[] products) {
    for (int list = 0; list < penalties.length; list++) {
      products[list] = penalties[list] - products[list];
    }
    return products;
  }

  private static int wholeTiles(int rows) {
    return (rows + TileKernels.TILE_ROWS - 1) / TileKernels.TILE_ROWS * TileKernels.TILE_ROWS;
  }
}
