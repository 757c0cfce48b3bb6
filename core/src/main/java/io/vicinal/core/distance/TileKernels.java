package io.vicinal.core.distance;

/**
 * The inner loops over many float32 vectors at once: a block of rows against a panel of queries.
 *
 * <p>Where {@link DistanceKernels} read both vectors of every pair, these read a component once for
 * all pairs of a tile, {@value #TILE_ROWS} rows by {@link #panelQueries} queries, whose sums stay
 * in registers. A number of a tile is the sum of a pair in float32, in any order.
 *
 * <p>Layout, in elements. A <em>panel</em> holds its queries component by component: component i of
 * query j at {@code i · panelQueries + j}. A <em>slice</em> holds some components of each row,
 * those of row r from {@code r · sliceWidth} on, however few they are. <em>Sums</em> are by row:
 * those of row r from {@code r · panelQueries} on.
 *
 * <p>Implementations have no state; every method may be called by any thread.
 */
public interface TileKernels {
  /** Rows of a tile; blocks have a multiple of it. */
  int TILE_ROWS = 8;

  /** The rows of the tiles that hold so many. */
  static int wholeTiles(int rows) {
    return (rows + TILE_ROWS - 1) / TILE_ROWS * TILE_ROWS;
  }

  /** The tiles for rounded vectors, whose panels have as many queries. */
  CodeTileKernels codes();

  /** Whether {@link #codes} multiply faster than floats on this processor. */
  boolean codesPay();

  /** Queries of a panel: as many as fill the registers of this virtual machine. */
  int panelQueries();

  /**
   * Components of a slice at most, a multiple of 16: so many of a panel stay in the first-level
   * cache while all rows pass by.
   */
  int sliceWidth();

  /**
   * Adds {@code Σ row_i · query_i} over the components of a slice to the sum of each row and query.
   *
   * @param count rows, a multiple of {@link #TILE_ROWS}
   * @param first the component of the queries that the slice begins with
   * @param width components of the slice
   */
  void products(float[] slice, int count, float[] panel, int first, int width, float[] sums);

  /**
   * As {@link #products}, but adds each unrounded product to its sum in turn. All kernels then
   * agree on the sums, so an index does not depend on the virtual machine that builds it. Only a
   * processor without FMA rounds twice, which changes a sum in rare cases.
   */
  void fusedProducts(float[] slice, int count, float[] panel, int first, int width, float[] sums);

  /** Adds {@code −Σ |row_i − query_i|}; otherwise as above. */
  void differences(float[] slice, int count, float[] panel, int first, int width, float[] sums);

  /**
   * Copies {@code from[at .. at + centre.length)} less {@code centre} to {@code into}.
   *
   * @param centre a multiple of 16 components
   * @return the sum of the squares of what was copied
   */
  float centre(float[] from, int at, float[] centre, float[] into, int intoAt);

  /**
   * Whether a row has a sum that reaches the limit of its query: {@code sum + bias ≥ limit}.
   *
   * @param row the row whose sums are looked at
   * @param bias added to each of its sums
   * @param limits a number for each query of the panel
   */
  boolean reaches(float[] sums, int row, float bias, float[] limits);

  /** As {@link #reaches}, with a bit for each query whose limit is reached. */
  default int reaching(float[] sums, int row, float bias, float[] limits) {
    int bits = 0;
    for (int query = 0; query < limits.length; query++) {
      bits |= (sums[row * limits.length + query] + bias >= limits[query] ? 1 : 0) << query;
    }
    return bits;
  }
}
