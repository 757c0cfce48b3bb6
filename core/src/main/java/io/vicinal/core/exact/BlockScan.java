package io.vicinal.core.exact;

/**
 * Compares many queries with many rows, which pass by once and which nobody has to hold. It finds
 * the k nearest rows or all rows within a radius: the {@link Queries} say how far they look, and
 * choose what to keep.
 *
 * <pre>{@code
 * for (float[] row : rows) {
 *   scan.add(scan.prepare(row));
 *   if (scan.isFull()) scan.compare(queries, numbers);
 * }
 * scan.compare(queries, numbers);
 * }</pre>
 *
 * <p>{@link StreamingScan} runs on the CPU, and {@link DeviceScan} on a GPU. Both offer each pair
 * at most once, with the same distance to the last bit.
 *
 * <p>All vectors have one dimension and finite components, and are not zero under cosine. For one
 * thread.
 */
public interface BlockScan {
  /** Numbered queries, and who chooses their neighbours. */
  interface Queries {
    /** Its components, {@linkplain #prepare prepared}. */
    float[] vector(int query);

    /** The distance beyond which no row is wanted any more, or infinity. It never grows. */
    float farthest(int query);

    /**
     * Takes a row. Every row within {@link #farthest} is offered, and some that are beyond.
     *
     * @param place of the row among those that were added since the last comparison, from 0
     */
    void offer(int query, int place, float distance);

    /** Reads the memory that an offer will need, and returns any number that depends on it. */
    default int prefetch(int query) {
      return 0;
    }
  }

  /** A vector in the form that is compared. The argument may be changed and returned. */
  float[] prepare(float[] vector);

  /** Holds a prepared row until the next comparison; the scan must not be {@link #isFull full}. */
  void add(float[] row);

  /** Whether a prepared row equals the last one that waits for a comparison. */
  boolean endsWith(float[] row);

  /** Whether the rows have to be compared before the next is added. */
  boolean isFull();

  /**
   * Offers the rows that were added to the queries that they are near to, and forgets them.
   *
   * @param asking the numbers of the queries that take part
   * @return the number of pairs
   */
  long compare(Queries queries, int[] asking);
}
