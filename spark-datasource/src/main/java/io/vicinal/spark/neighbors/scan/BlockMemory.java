package io.vicinal.spark.neighbors.scan;

import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext$;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.memory.MemoryConsumer;
import org.apache.spark.memory.MemoryManager;
import org.apache.spark.memory.MemoryMode;
import org.apache.spark.util.TaskCompletionListener;

/**
 * The execution memory that a task holds for its block of queries, or its graph. Neither can spill:
 * they stay within what Spark grants. For the task's thread.
 */
final class BlockMemory extends MemoryConsumer {
  /** A block gets this much even if Spark grants nothing, so that the join goes on. */
  static final long LEAST = 1 << 20;

  private final long most;

  /** Memory for blocks of at most so many bytes, which is returned when the task ends. */
  static BlockMemory ofTask(long most) {
    TaskContext task = TaskContext.get();
    BlockMemory memory = new BlockMemory(task, most);
    task.addTaskCompletionListener((TaskCompletionListener) ended -> memory.release());
    return memory;
  }

  private BlockMemory(TaskContext task, long most) {
    super(task.taskMemoryManager(), task.taskMemoryManager().pageSizeBytes(), MemoryMode.ON_HEAP);
    // The other half is for the sorts, aggregates and shuffle writers of the same task.
    this.most = Math.min(most, fairShare(task) / 2);
  }

  /** What a task can count on when all cores are busy, although Spark grants more until then. */
  private static long fairShare(TaskContext task) {
    SparkConf conf = SparkEnv.get().conf();
    MemoryManager memory = SparkEnv.get().memoryManager();
    long unified = memory.maxOnHeapStorageMemory() + memory.onHeapExecutionMemoryUsed();
    long storageRegion = (long) (unified * conf.getDouble("spark.memory.storageFraction", 0.5));
    long execution = unified - Math.min(storageRegion, memory.onHeapStorageMemoryUsed());
    String master = conf.get("spark.master", "");
    int cores =
        master.matches("local(\\[.*)?")
            ? SparkContext$.MODULE$.numDriverCores(master)
            : conf.getInt("spark.executor.cores", Runtime.getRuntime().availableProcessors());
    return execution / Math.max(1, cores / task.cpus());
  }

  /** Asks Spark for so many bytes in all, and tells whether the task may use them. */
  boolean reserve(long bytes) {
    if (bytes > getUsed() && getUsed() < most) {
      acquireMemory(Math.min(most, bytes + LEAST) - getUsed());
    }
    return bytes <= reserved();
  }

  /** The most that the task can reserve. */
  long limit() {
    return Math.max(LEAST, most);
  }

  long reserved() {
    return Math.max(LEAST, getUsed());
  }

  void release() {
    if (getUsed() > 0) {
      freeMemory(getUsed());
    }
  }

  @Override
  public long spill(long size, MemoryConsumer trigger) {
    return 0;
  }
}
