package io.vicinal.spark.checkpoint;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;
import scala.Tuple2;

/**
 * Finds the entries of checkpoint files that may have a key, in 8 bytes for each entry. Immutable.
 * It is no Java record, because Spark may broadcast it with Kryo.
 */
final class CheckpointIndex implements Serializable {
  private static final long serialVersionUID = 1L;

  private final String[] files;

  /** For each file, the number of entries in the files before it. */
  private final int[] starts;

  /** Sorted. The high half of each is the prefix of a key, and the low half numbers the entry. */
  private final long[] entries;

  /** Indexes files that are not empty, given the name and the key prefixes of each. */
  CheckpointIndex(List<Tuple2<String, int[]>> prefixes) {
    files = prefixes.stream().map(Tuple2::_1).toArray(String[]::new);
    starts = new int[files.length];
    entries = new long[prefixes.stream().mapToInt(file -> file._2().length).sum()];
    int number = 0;
    for (int file = 0; file < files.length; file++) {
      starts[file] = number;
      for (int prefix : prefixes.get(file)._2()) {
        entries[number] = (long) prefix << Integer.SIZE | number;
        number++;
      }
    }
    Arrays.sort(entries);
  }

  /** Passes on the file and the place in it of each entry whose key has a prefix. */
  void find(int prefix, ObjIntConsumer<String> consumer) {
    int found = Arrays.binarySearch(entries, (long) prefix << Integer.SIZE);
    for (int i = found < 0 ? ~found : found;
        i < entries.length && entries[i] >> Integer.SIZE == prefix;
        i++) {
      int number = (int) entries[i];
      int start = Arrays.binarySearch(starts, number);
      int file = start < 0 ? ~start - 1 : start;
      consumer.accept(files[file], number - starts[file]);
    }
  }
}
