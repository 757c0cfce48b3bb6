package io.vicinal.core.distance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every implementation of {@link DistanceKernels} must do; float64 is the judge. */
public interface KernelContract {
  /** Seed of the vectors, for messages. */
  long SEED = 17;

  /** The kernels under test. */
  DistanceKernels kernels();

  @ParameterizedTest
  @ValueSource(
      ints = {
        0, 1, 2, 3, 5, 7, 8, 15, 16, 17, 31, 33, 63, 64, 65, 100, 127, 128, 255, 257, 384, 511, 768,
        784, 1023, 1535, 1536
      })
  default void agreesWithFloat64AndRanksAlike(int d) {
    Random random = new Random(SEED + d);
    float[] query = gaussian(random, d + 3);
    float[] rows = gaussian(random, 50 * d + 5);
    double[][] exact = new double[3][50];
    float[][] found = new float[3][50];
    for (int row = 0; row < 50; row++) {
      int offset = 5 + row * d;
      double magnitude = 0;
      for (int i = 0; i < d; i++) {
        double x = query[3 + i];
        double y = rows[offset + i];
        exact[0][row] += x * y;
        exact[1][row] += (x - y) * (x - y);
        exact[2][row] += Math.abs(x - y);
        magnitude += Math.abs(x * y) + (x - y) * (x - y);
      }
      found[0][row] = kernels().dot(query, 3, rows, offset, d);
      found[1][row] = kernels().squaredEuclidean(query, 3, rows, offset, d);
      found[2][row] = kernels().manhattan(query, 3, rows, offset, d);
      double tolerance = 1e-6 * (magnitude + 1);
      for (int kernel = 0; kernel < 3; kernel++) {
        assertThat((double) found[kernel][row])
            .as("kernel %d, d %d, row %d, seed %d", kernel, d, row, SEED)
            .isEqualTo(exact[kernel][row], within(tolerance));
      }
    }
    for (int kernel = 0; kernel < 3; kernel++) {
      assertSameOrder(exact[kernel], found[kernel], 2e-6 * (4 * d + 1));
    }
  }

  /** Otherwise a search would depend on which rows were compared together. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 16, 48, 100, 128, 784})
  default void comparesVectorsTogetherAsItComparesEach(int d) {
    Random random = new Random(SEED + d);
    float[] query = gaussian(random, d + 3);
    float[][] arrays = {gaussian(random, d + 1), gaussian(random, 3 * d + 5)};
    int[] places = {1, 5, 0, 1, 1, 5 + 2 * d, 1, 5 + d};
    float[] products = new float[DistanceKernels.ROWS];
    float[] squares = new float[DistanceKernels.ROWS];
    float[] sums = new float[DistanceKernels.ROWS];
    kernels().dots(query, 3, arrays, places, d, products);
    kernels().squaredEuclideans(query, 3, arrays, places, d, squares);
    kernels().manhattans(query, 3, arrays, places, d, sums);
    for (int i = 0; i < DistanceKernels.ROWS; i++) {
      float[] array = arrays[places[2 * i]];
      int offset = places[2 * i + 1];
      assertThat(products[i]).isEqualTo(kernels().dot(query, 3, array, offset, d));
      assertThat(squares[i]).isEqualTo(kernels().squaredEuclidean(query, 3, array, offset, d));
      assertThat(sums[i]).isEqualTo(kernels().manhattan(query, 3, array, offset, d));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 32, 48, 64, 80, 144, 208, 272, 16_384})
  default void multipliesCodesExactly(int ints) {
    Random random = new Random(SEED + ints);
    int[] codes = random.ints(ints + 3).toArray();
    short[] query = new short[32 * ints];
    for (int i = 0; i < query.length; i++) {
      query[i] = (short) random.nextInt(128);
    }
    assertThat(products(codes, query, ints))
        .containsExactly(
            product(codes, 0, query, ints, 8),
            product(codes, 3, query, ints, 8),
            product(codes, 0, query, ints, 4),
            product(codes, 3, query, ints, 4),
            product(codes, 0, query, ints, 1),
            product(codes, 3, query, ints, 1))
        .doesNotContain(0);
    Arrays.fill(codes, -1);
    Arrays.fill(query, (short) 127);
    int bytes = 4 * ints * 255 * 127;
    int nibbles = 8 * ints * 15 * 127;
    int bits = 32 * ints * 127;
    assertThat(products(codes, query, ints))
        .containsExactly(bytes, bytes, nibbles, nibbles, bits, bits);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 9, 32})
  default void addsTheProductsOfABlockOfColumns(int ints) {
    Random random = new Random(SEED + ints);
    int rows = 48;
    int[] codes = random.ints((long) ints * rows).toArray();
    int[] query = random.ints(ints).map(numbers -> numbers & 0x7f7f_7f7f).toArray();
    // The largest product.
    codes[0] = -1;
    query[0] = 0x7f7f_7f7f;
    int[] sums = random.ints(rows, -1000, 1000).toArray();
    int[] expected = sums.clone();
    for (int at = 0; at < codes.length; at++) {
      for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
        expected[at % rows] += (codes[at] >>> shift & 0xff) * (query[at / rows] >>> shift & 0xff);
      }
    }

    kernels().addProducts(codes, query, sums);

    assertThat(sums).isEqualTo(expected);
  }

  /** The products of the codes at 0 and at 3 by each kernel. */
  private int[] products(int[] codes, short[] query, int ints) {
    int[][] arrays = {{}, codes};
    int[] places = {1, 0, 1, 3};
    int[][] into = new int[3][2];
    kernels().dotBytes(arrays, places, 2, query, ints, into[0]);
    short[] factors = query.clone();
    DistanceKernels.toNibbleFactors(factors);
    kernels().dotNibbles(arrays, places, 2, factors, ints, into[1]);
    kernels().dotBits(arrays, places, 2, query, ints, into[2]);
    return Arrays.stream(into).flatMapToInt(Arrays::stream).toArray();
  }

  /** By the words of the interface, code by code. */
  private static int product(int[] codes, int offset, short[] query, int ints, int bits) {
    int sum = 0;
    int number = 0;
    for (int line = 0; line < ints; line += 16) {
      for (int shift = 0; shift < 16; shift += bits) {
        for (int half = 0; half < 32; half++) {
          int bitsOfHalf = codes[offset + line + half / 2] >>> (16 * (half % 2));
          sum += (bitsOfHalf >>> shift & ((1 << bits) - 1)) * query[number++];
        }
      }
    }
    return sum;
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 128, 192, 256, 384})
  default void multipliesAMatrixOfShortFloats(int width) {
    Random random = new Random(SEED + width);
    int rows = 37;
    float[] vector = gaussian(random, rows);
    int[] matrix = new int[rows * width / 2];
    double[] expected = new double[width];
    int at = 0;
    for (int block = 0; block < width; block += 64) {
      for (int row = 0; row < rows; row++) {
        for (int i = 0; i < 32; i++) {
          int upper = Float.floatToRawIntBits((float) random.nextGaussian()) & 0xffff_0000;
          int pair = upper | Float.floatToRawIntBits((float) random.nextGaussian()) >>> 16;
          matrix[at++] = pair;
          int lower = block + i / 16 * 32 + i % 16;
          expected[lower] += (double) vector[row] * Float.intBitsToFloat(pair << 16);
          expected[lower + 16] += (double) vector[row] * Float.intBitsToFloat(pair);
        }
      }
    }
    float[] found = new float[width + 1];
    Arrays.fill(found, 9);
    kernels().multiply(matrix, vector, rows, found, width);
    for (int k = 0; k < width; k++) {
      assertThat((double) found[k])
          .as("column %d", k)
          .isEqualTo(expected[k], within(1e-4 * Math.max(1, Math.abs(expected[k]))));
    }
    assertThat(found[width]).isEqualTo(9);
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 32, 112, 128, 144, 256, 784, 4096})
  default void tilesAgreeWithFloat64(int width) {
    TileKernels tiles = kernels().tiles();
    Random random = new Random(SEED + width);
    int queries = tiles.panelQueries();
    int count = 3 * TileKernels.TILE_ROWS;
    float[] panel = gaussian(random, queries * width);
    float[] rows = gaussian(random, count * width);
    float[] products = new float[count * queries];
    float[] fused = new float[count * queries];
    float[] differences = new float[count * queries];
    float[] slice = gaussian(random, count * tiles.sliceWidth());
    for (int first = 0; first < width; first += tiles.sliceWidth()) {
      int some = Math.min(tiles.sliceWidth(), width - first);
      for (int row = 0; row < count; row++) {
        System.arraycopy(rows, row * width + first, slice, row * tiles.sliceWidth(), some);
      }
      tiles.products(slice, count, panel, first, some, products);
      tiles.fusedProducts(slice, count, panel, first, some, fused);
      tiles.differences(slice, count, panel, first, some, differences);
    }
    for (int row = 0; row < count; row++) {
      for (int query = 0; query < queries; query++) {
        double product = 0;
        float fusedProduct = 0;
        double difference = 0;
        double magnitude = 0;
        for (int i = 0; i < width; i++) {
          double x = rows[row * width + i];
          double q = panel[i * queries + query];
          product += x * q;
          fusedProduct = Math.fma((float) x, (float) q, fusedProduct);
          difference += Math.abs(x - q);
          magnitude += Math.abs(x * q) + Math.abs(x - q);
        }
        String place = "width %d, row %d, query %d, seed %d".formatted(width, row, query, SEED);
        assertThat(fused[row * queries + query]).as(place).isEqualTo(fusedProduct);
        assertThat((double) products[row * queries + query])
            .as(place)
            .isEqualTo(product, within(width * 0x1p-24 * magnitude));
        assertThat((double) differences[row * queries + query])
            .as(place)
            .isEqualTo(-difference, within(width * 0x1p-24 * magnitude));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 48, 784})
  default void aCopyIsLessTheCentreAndItsSquaresAreSummed(int width) {
    Random random = new Random(SEED + width);
    float[] from = gaussian(random, 5 + width);
    float[] centre = gaussian(random, width);
    float[] into = new float[3 + width + 1];
    double squares = 0;
    float found = kernels().tiles().centre(from, 5, centre, into, 3);
    for (int i = 0; i < width; i++) {
      assertThat(into[3 + i]).isEqualTo(from[5 + i] - centre[i]);
      squares += (double) into[3 + i] * into[3 + i];
    }
    assertThat((double) found).as("seed %d", SEED).isEqualTo(squares, within(1e-6 * squares));
    assertThat(into[2]).isZero();
    assertThat(into[3 + width]).isZero();
  }

  /** Equal and opposite vectors fill the sums of 16 bits; tiny ones have squares that underflow. */
  @ParameterizedTest
  @ValueSource(ints = {1, 48, 128, 300})
  default void codesBoundProductsAndEstimateThemAsTheScalarKernelsDo(int width) {
    Random random = new Random(SEED + width);
    float[][] vectors = new float[TileKernels.TILE_ROWS][];
    Arrays.setAll(vectors, i -> gaussian(random, width));
    Arrays.fill(vectors[0], 3);
    Arrays.fill(vectors[1], -1e12f);
    Arrays.fill(vectors[2], 1e-25f);
    Arrays.fill(vectors[3], 0);
    vectors[4][width / 2] = 1000;
    float[][] bounds = codeProducts(kernels(), CodeBlock.Products.UPPER_BOUNDS, vectors);
    for (int i = 0; i < vectors.length; i++) {
      for (int j = 0; j < vectors.length; j++) {
        double product = 0;
        for (int at = 0; at < width; at++) {
          product += (double) vectors[i][at] * vectors[j][at];
        }
        double lengths = 1;
        for (float[] vector : new float[][] {vectors[i], vectors[j]}) {
          lengths *= 1e-14 + Math.sqrt(MetricDistance.squaredLength(vector, 0, width));
        }
        assertThat((double) bounds[i][j])
            .as("vectors %d and %d, seed %d", i, j, SEED)
            .isBetween(product, product + 0.15 * lengths);
      }
    }
    assertThat(codeProducts(kernels(), CodeBlock.Products.ESTIMATES, vectors))
        .isDeepEqualTo(codeProducts(Kernels.scalar(), CodeBlock.Products.ESTIMATES, vectors));
  }

  private static float[][] codeProducts(
      DistanceKernels kernels, CodeBlock.Products products, float[][] vectors) {
    int lanes = kernels.tiles().panelQueries();
    CodeBlock block = new CodeBlock(kernels.tiles(), products, vectors[0].length, vectors.length);
    CodeTileKernels.Slice[] panel = block.newPanel();
    for (int i = 0; i < 2 * vectors.length; i++) {
      System.arraycopy(vectors[i % vectors.length], 0, block.stage(), 0, vectors[0].length);
      block.add();
      if (i == vectors.length - 1) {
        block.moveTo(panel);
      }
    }
    float[] sums = new float[vectors.length * lanes];
    block.compare(panel, sums);
    float[][] byRow = new float[vectors.length][];
    Arrays.setAll(byRow, i -> Arrays.copyOfRange(sums, i * lanes, i * lanes + vectors.length));
    return byRow;
  }

  @Test
  default void aRowReachesTheLimitOfOneQueryOnly() {
    TileKernels tiles = kernels().tiles();
    int queries = tiles.panelQueries();
    float[] sums = new float[3 * queries];
    float[] limits = new float[queries];
    for (int query = 0; query < queries; query++) {
      Arrays.fill(limits, Float.NaN);
      limits[query] = 7;
      sums[queries + query] = 5;
      assertThat(tiles.reaches(sums, 1, 2, limits)).as("query %d", query).isTrue();
      assertThat(tiles.reaching(sums, 1, 2, limits)).isEqualTo(1 << query);
      assertThat(tiles.reaching(sums, 1, 1.5f, limits)).isZero();
      assertThat(tiles.reaches(sums, 1, 1.5f, limits)).isFalse();
      assertThat(tiles.reaches(sums, 0, 2, limits)).isFalse();
      assertThat(tiles.reaches(sums, 2, 2, limits)).isFalse();
      sums[queries + query] = 0;
    }
  }

  private static void assertSameOrder(double[] exact, float[] found, double tolerance) {
    for (int i = 0; i < exact.length; i++) {
      for (int j = 0; j < exact.length; j++) {
        if (exact[i] + tolerance < exact[j]) {
          assertThat(found[i]).as("rows %d and %d", i, j).isLessThan(found[j]);
        }
      }
    }
  }

  private static float[] gaussian(Random random, int length) {
    float[] values = new float[length];
    for (int i = 0; i < length; i++) {
      values[i] = (float) random.nextGaussian();
    }
    return values;
  }
}
