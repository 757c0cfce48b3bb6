package io.vicinal.core.distance;

/**
 * Tiles in plain Java, for every virtual machine.
 *
 * <p>Implementation note: one row against eight queries at a time, whose sums do not wait for each
 * other.
 */
final class ScalarTileKernels implements TileKernels {
  static final ScalarTileKernels INSTANCE = new ScalarTileKernels();

  private static final int QUERIES = 8;

  /** An odd number of cache lines, so that rows spread over the sets of a cache. */
  private static final int SLICE = 272;

  private final CodeTileKernels codes = new ScalarCodeTileKernels();

  private ScalarTileKernels() {}

  @Override
  public CodeTileKernels codes() {
    return codes;
  }

  @Override
  public boolean codesPay() {
    return false;
  }

  @Override
  public int panelQueries() {
    return QUERIES;
  }

  @Override
  public int sliceWidth() {
    return SLICE;
  }

  @Override
  public void products(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    for (int row = 0; row < count; row++) {
      products(slice, row * SLICE, panel, first, width, sums, row * QUERIES);
    }
  }

  private static void products(
      float[] slice, int at, float[] panel, int first, int width, float[] sums, int to) {
    float s0 = 0;
    float s1 = 0;
    float s2 = 0;
    float s3 = 0;
    float s4 = 0;
    float s5 = 0;
    float s6 = 0;
    float s7 = 0;
    for (int i = 0; i < width; i++) {
      float x = slice[at + i];
      int q = (first + i) * QUERIES;
      s0 += x * panel[q];
      s1 += x * panel[q + 1];
      s2 += x * panel[q + 2];
      s3 += x * panel[q + 3];
      s4 += x * panel[q + 4];
      s5 += x * panel[q + 5];
      s6 += x * panel[q + 6];
      s7 += x * panel[q + 7];
    }
    sums[to] += s0;
    sums[to + 1] += s1;
    sums[to + 2] += s2;
    sums[to + 3] += s3;
    sums[to + 4] += s4;
    sums[to + 5] += s5;
    sums[to + 6] += s6;
    sums[to + 7] += s7;
  }

  @Override
  public void fusedProducts(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    for (int row = 0; row < count; row++) {
      fusedProducts(slice, row * SLICE, panel, first, width, sums, row * QUERIES);
    }
  }

  private static void fusedProducts(
      float[] slice, int at, float[] panel, int first, int width, float[] sums, int to) {
    float s0 = sums[to];
    float s1 = sums[to + 1];
    float s2 = sums[to + 2];
    float s3 = sums[to + 3];
    float s4 = sums[to + 4];
    float s5 = sums[to + 5];
    float s6 = sums[to + 6];
    float s7 = sums[to + 7];
    for (int i = 0; i < width; i++) {
      float x = slice[at + i];
      int q = (first + i) * QUERIES;
      s0 = FusedMultiplyAdd.of(x, panel[q], s0);
      s1 = FusedMultiplyAdd.of(x, panel[q + 1], s1);
      s2 = FusedMultiplyAdd.of(x, panel[q + 2], s2);
      s3 = FusedMultiplyAdd.of(x, panel[q + 3], s3);
      s4 = FusedMultiplyAdd.of(x, panel[q + 4], s4);
      s5 = FusedMultiplyAdd.of(x, panel[q + 5], s5);
      s6 = FusedMultiplyAdd.of(x, panel[q + 6], s6);
      s7 = FusedMultiplyAdd.of(x, panel[q + 7], s7);
    }
    sums[to] = s0;
    sums[to + 1] = s1;
    sums[to + 2] = s2;
    sums[to + 3] = s3;
    sums[to + 4] = s4;
    sums[to + 5] = s5;
    sums[to + 6] = s6;
    sums[to + 7] = s7;
  }

  @Override
  public void differences(
      float[] slice, int count, float[] panel, int first, int width, float[] sums) {
    for (int row = 0; row < count; row++) {
      differences(slice, row * SLICE, panel, first, width, sums, row * QUERIES);
    }
  }

  private static void differences(
      float[] slice, int at, float[] panel, int first, int width, float[] sums, int to) {
    float s0 = 0;
    float s1 = 0;
    float s2 = 0;
    float s3 = 0;
    float s4 = 0;
    float s5 = 0;
    float s6 = 0;
    float s7 = 0;
    for (int i = 0; i < width; i++) {
      float x = slice[at + i];
      int q = (first + i) * QUERIES;
      s0 -= Math.abs(x - panel[q]);
      s1 -= Math.abs(x - panel[q + 1]);
      s2 -= Math.abs(x - panel[q + 2]);
      s3 -= Math.abs(x - panel[q + 3]);
      s4 -= Math.abs(x - panel[q + 4]);
      s5 -= Math.abs(x - panel[q + 5]);
      s6 -= Math.abs(x - panel[q + 6]);
      s7 -= Math.abs(x - panel[q + 7]);
    }
    sums[to] += s0;
    sums[to + 1] += s1;
    sums[to + 2] += s2;
    sums[to + 3] += s3;
    sums[to + 4] += s4;
    sums[to + 5] += s5;
    sums[to + 6] += s6;
    sums[to + 7] += s7;
  }

  @Override
  public float centre(float[] from, int at, float[] centre, float[] into, int intoAt) {
    float squares = 0;
    for (int i = 0; i < centre.length; i++) {
      float x = from[at + i] - centre[i];
      into[intoAt + i] = x;
      squares += x * x;
    }
    return squares;
  }

  @Override
  public boolean reaches(float[] sums, int row, float bias, float[] limits) {
    int at = row * QUERIES;
    boolean reached = false;
    for (int query = 0; query < QUERIES; query++) {
      reached |= sums[at + query] + bias >= limits[query];
    }
    return reached;
  }
}
