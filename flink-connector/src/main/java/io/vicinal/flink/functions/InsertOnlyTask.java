package io.vicinal.flink.functions;

/**
 * Tells the functions of a task that only inserts reach them, because the task runs a {@code
 * VECTOR_SEARCH}: Flink plans that only for inserts, and changes of rows come to a task only
 * through its first operator. A task has a thread of its own, which opens all its operators before
 * the first row.
 */
public final class InsertOnlyTask {
  private static final ThreadLocal<Boolean> MARKED = new ThreadLocal<>();

  private InsertOnlyTask() {}

  /** Marks the calling thread's task. */
  public static void mark() {
    MARKED.set(true);
  }

  static boolean isCurrent() {
    return MARKED.get() != null;
  }
}
