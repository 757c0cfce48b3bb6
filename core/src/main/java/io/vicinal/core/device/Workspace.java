package io.vicinal.core.device;

/**
 * Holds rows on a {@link Device}, and selects those with the least keys for batches of queries. For
 * the thread that borrowed it. Each method may throw {@link DeviceException}.
 *
 * <p>The <em>key</em> of a pair is {@code bias − weight · product} in float32, with the bias of the
 * row and the weight of the query. For the <em>product</em>, each vector is multiplied by its scale
 * and rounded to float16. The products of their components are summed in float32, and the sum is
 * rounded to float16. The scales must keep the lengths of queries below 1, and those of rows below
 * 2¹⁵.
 */
public interface Workspace extends AutoCloseable {
  /** The most components of a vector. */
  int MOST_WIDTH = 1 << 16;

  /** The most rows that are selected for a query. */
  int MOST_KEPT = 4096;

  /** Adds a row, whose number is the count of those before it, up to {@link Device#rowRoom}. */
  void addRow(float[] vector, float scale, float bias);

  /** The most queries of a batch that keeps so many rows for each. */
  int queryRoom(int kept);

  /**
   * Adds a query to the next batch, after the last row.
   *
   * @param bar only rows with a smaller key are wanted
   * @param visible only so many rows, from the first on, are wanted
   */
  void addQuery(float[] vector, float scale, float weight, float bar, int visible);

  /** Selects at most so many rows for each query of the batch. The next query begins another. */
  void select(int kept);

  /**
   * The bar of a query after the selection: its candidates are exactly the visible rows with a
   * smaller key. It is below the query's first bar only if too many rows were below that.
   */
  float bar(int query);

  /**
   * Copies the selected rows of a query with their keys, as {@link
   * io.vicinal.core.vector.Candidates} in any order.
   *
   * @return how many they are
   */
  int candidates(int query, long[] into);

  /** Gives the workspace back. */
  @Override
  void close();
}
