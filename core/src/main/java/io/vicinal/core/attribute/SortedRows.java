package io.vicinal.core.attribute;

import java.util.List;

/**
 * The rows of an index from a key on. For one thread.
 *
 * @param runs each ascends by {@linkplain KeyRanges#cut cut} keys. It may begin a little before the
 *     key, and have rows that are too new for the reader
 * @param endRow the rows from this one on are not indexed
 */
public record SortedRows(List<Run> runs, int endRow) {
  static final SortedRows NONE = new SortedRows(List.of(), 0);

  /** Reads the entries of one run from a position on. */
  public static final class Run {
    private final SortedRun run;
    private final int position;

    Run(SortedRun run, byte[] key) {
      this.run = run;
      this.position = run.seek(key);
    }

    /** The first entry to read. */
    public int position() {
      return position;
    }

    /** The entry after the last. */
    public int limit() {
      return run.layout().entries();
    }

    /** The row of an entry. */
    public int get(int entry) {
      return run.row(entry);
    }
  }
}
