package io.vicinal.gpu;

import io.vicinal.core.device.Workspace;

/**
 * Describes the memory of one workspace, as offsets in bytes. All workspaces have the same size, so
 * a budget is a number of them.
 *
 * <pre>
 * device  | rows | biases | query vectors | query states | buffers | products |
 * pinned  | vectors on their way up | their biases or states | results |
 * </pre>
 *
 * <p>The kernel writes the results straight into the pinned memory of the host.
 */
final class Layout {
  /** Rows are multiplied in multiples of this, which keeps every line of products aligned. */
  static final int ROW_STEP = 128;

  private static final int MOST_ROWS = 1 << 18;
  private static final int MOST_QUERIES = 4096;

  private static final long ROW_BYTES = 192 << 20;
  private static final long STAGE_BYTES = 6 << 20;
  private static final long RESULT_BYTES = 4 << 20;
  private static final long PRODUCT_BYTES = 256 << 20;

  static final long ROWS = 0;
  static final long BIASES = ROWS + ROW_BYTES;
  static final long QUERIES = BIASES + (long) MOST_ROWS * Float.BYTES;
  static final long STATES = QUERIES + STAGE_BYTES;
  static final long BUFFERS = STATES + (long) MOST_QUERIES * Selection.STATE_BYTES;
  static final long PRODUCTS = BUFFERS + 2 * RESULT_BYTES + MOST_QUERIES * Selection.bufferBytes(0);
  static final long DEVICE_BYTES = PRODUCTS + PRODUCT_BYTES;

  static final long STAGED_VECTORS = 0;
  static final long STAGED_NUMBERS = STAGED_VECTORS + STAGE_BYTES;
  static final long RESULTS = STAGED_NUMBERS + (long) MOST_ROWS * Float.BYTES;
  static final long PINNED_BYTES = RESULTS + RESULT_BYTES;

  private Layout() {}

  static long vectorBytes(int width) {
    return (long) width * Short.BYTES;
  }

  /** As {@link io.vicinal.core.device.Device#rowRoom}. */
  static int rowRoom(int width) {
    return (int) Math.min(MOST_ROWS, ROW_BYTES / vectorBytes(width) / ROW_STEP * ROW_STEP);
  }

  /** How many vectors are uploaded together. */
  static int stageRoom(int width) {
    return (int) (STAGE_BYTES / vectorBytes(width));
  }

  /** As {@link Workspace#queryRoom}. */
  static int queryRoom(int width, int kept) {
    long results = RESULT_BYTES / Selection.resultBytes(kept);
    return (int) Math.min(Math.min(MOST_QUERIES, stageRoom(width)), results);
  }

  /** How many rows a tile of products has for so many queries. */
  static int tileRows(int queries) {
    return (int) (PRODUCT_BYTES / Short.BYTES / queries / ROW_STEP * ROW_STEP);
  }
}
