package io.vicinal.spark.sync;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The file scan tasks of some removed and some added data files of an Iceberg table. */
record FileChanges(List<Reflected> removed, List<Reflected> added) {
  /** One of Iceberg's default splits on each side. */
  private static final long MAX_TASK_BYTES = 256 << 20;

  /** What opening a file is worth, as in Iceberg's planning. */
  private static final long OPEN_FILE_BYTES = 4 << 20;

  /**
   * The same files, grouped for reading.
   *
   * @param rewrites each has the old and new files of whole partitions, and suits one task
   */
  record Groups(List<FileChanges> rewrites, FileChanges others) {}

  /** A rewrite leaves unchanged rows in their partition, so that is where they can cancel. */
  Groups grouped() {
    List<FileChanges> rewrites = new ArrayList<>();
    FileChanges others = none();
    long room = 0;
    for (FileChanges partition : partitions()) {
      long bytes = partition.bytes();
      if (partition.removed.isEmpty() || partition.added.isEmpty() || bytes > MAX_TASK_BYTES) {
        others.addAll(partition);
      } else if (bytes < room) {
        rewrites.get(rewrites.size() - 1).addAll(partition);
        room -= bytes;
      } else {
        rewrites.add(partition);
        room = MAX_TASK_BYTES - bytes;
      }
    }
    return new Groups(rewrites, others);
  }

  private Collection<FileChanges> partitions() {
    Map<String, FileChanges> partitions = new TreeMap<>();
    Function<Reflected, FileChanges> partitionOf =
        task -> partitions.computeIfAbsent(task.call("partition").toString(), name -> none());
    removed.forEach(task -> partitionOf.apply(task).removed.add(task));
    added.forEach(task -> partitionOf.apply(task).added.add(task));
    return partitions.values();
  }

  private static FileChanges none() {
    return new FileChanges(new ArrayList<>(), new ArrayList<>());
  }

  private void addAll(FileChanges more) {
    removed.addAll(more.removed);
    added.addAll(more.added);
  }

  private long bytes() {
    return Stream.concat(removed.stream(), added.stream())
        .mapToLong(task -> Math.max(OPEN_FILE_BYTES, task.call("length").number()))
        .sum();
  }
}
