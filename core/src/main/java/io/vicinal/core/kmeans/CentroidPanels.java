package io.vicinal.core.kmeans;

import io.vicinal.core.distance.CodeBlock;
import io.vicinal.core.distance.CodeTileKernels.Slice;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.TileKernels;
import java.util.Arrays;
import java.util.List;

/**
 * Multiplies vectors with centroids, both less a centre, on the tile kernels. The products are the
 * same in every virtual machine. Immutable.
 */
sealed interface CentroidPanels {
  TileKernels TILES = Kernels.best().tiles();

  /** Centroids of a panel. */
  int LANES = TILES.panelQueries();

  /** A block with room for so many vectors, a multiple of {@link TileKernels#TILE_ROWS}. */
  Block newBlock(int room);

  /** Some vectors. One thread. */
  interface Block {
    /** Replaces the vectors. */
    void load(List<float[]> vectors);

    /** Computes their products with the centroids of a panel, by vector. */
    void compare(int panel, float[] sums);
  }

  /** In float32. */
  final class Floats implements CentroidPanels {
    private final float[] centre;
    private final float[][] panels;

    Floats(float[][] centroids, float[] centre) {
      this.centre = centre;
      this.panels = new float[(centroids.length + LANES - 1) / LANES][LANES * centre.length];
      for (int list = 0; list < centroids.length; list++) {
        for (int i = 0; i < centre.length; i++) {
          panels[list / LANES][i * LANES + list % LANES] = centroids[list][i] - centre[i];
        }
      }
    }

    @Override
    public Block newBlock(int room) {
      int width = TILES.sliceWidth();
      float[][] slices = new float[(centre.length + width - 1) / width][room * width];
      return new Block() {
        private final float[] centred = new float[centre.length];
        private int rows;

        @Override
        public void load(List<float[]> vectors) {
          rows = TileKernels.wholeTiles(vectors.size());
          for (int row = 0; row < vectors.size(); row++) {
            subtract(vectors.get(row), centre, centred);
            slice(centred, slices, row);
          }
        }

        @Override
        public void compare(int panel, float[] sums) {
          Arrays.fill(sums, 0);
          for (int first = 0; first < centre.length; first += width) {
            int components = Math.min(width, centre.length - first);
            TILES.fusedProducts(
                slices[first / width], rows, panels[panel], first, components, sums);
          }
        }
      };
    }

    private void slice(float[] vector, float[][] slices, int row) {
      int width = TILES.sliceWidth();
      for (int first = 0; first < centre.length; first += width) {
        int count = Math.min(width, centre.length - first);
        System.arraycopy(vector, first, slices[first / width], row * width, count);
      }
    }
  }

  /** As {@linkplain CodeBlock.Products#ESTIMATES estimates}, in about half the time. */
  final class Codes implements CentroidPanels {
    private final float[] centre;
    private final Slice[][] panels;

    Codes(float[][] centroids, float[] centre) {
      this.centre = centre;
      this.panels = new Slice[(centroids.length + LANES - 1) / LANES][];
      CodeBlock block = newCodeBlock(LANES);
      List<float[]> all = Arrays.asList(centroids);
      for (int panel = 0; panel < panels.length; panel++) {
        encode(all.subList(panel * LANES, Math.min(all.size(), (panel + 1) * LANES)), block);
        panels[panel] = block.newPanel();
        block.moveTo(panels[panel]);
      }
    }

    @Override
    public Block newBlock(int room) {
      CodeBlock block = newCodeBlock(room);
      return new Block() {
        @Override
        public void load(List<float[]> vectors) {
          encode(vectors, block);
        }

        @Override
        public void compare(int panel, float[] sums) {
          block.compare(panels[panel], sums);
        }
      };
    }

    private CodeBlock newCodeBlock(int room) {
      return new CodeBlock(TILES, CodeBlock.Products.ESTIMATES, centre.length, room);
    }

    private void encode(List<float[]> vectors, CodeBlock block) {
      block.clear();
      for (float[] vector : vectors) {
        subtract(vector, centre, block.stage());
        block.add();
      }
    }
  }

  /** The compiler vectorizes this loop, because all three arrays have the same index. */
  private static void subtract(float[] vector, float[] centre, float[] into) {
    for (int i = 0; i < centre.length; i++) {
      into[i] = vector[i] - centre[i];
    }
  }
}
