package io.vicinal.core.ivf;

import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Sorts records whose places are known, in a buffer of bounded size. Records that do not fit are
 * first divided among scratch files, each of which has the places of one buffer. For one thread.
 */
final class DistributionSort implements AutoCloseable {
  private final int records;
  private final int longs;
  private final int bufferRecords;
  private final long[] buffer;
  private final IntFunction<ScratchFile> scratch;
  private final List<ScratchFile> parts = new ArrayList<>();

  /**
   * A sort of so many records, each of so many longs.
   *
   * @param scratch begins the scratch file with a number
   */
  DistributionSort(int records, int longs, int bufferBytes, IntFunction<ScratchFile> scratch) {
    this.records = records;
    this.longs = longs;
    this.bufferRecords = Math.max(1, bufferBytes / Long.BYTES / longs);
    this.buffer = new long[Math.min(records, bufferRecords) * longs];
    this.scratch = scratch;
  }

  /** Takes the record of a place. Each place must get one. */
  void put(int place, long... record) {
    if (records <= bufferRecords) {
      System.arraycopy(record, 0, buffer, place * longs, longs);
      return;
    }
    while (parts.size() <= place / bufferRecords) {
      parts.add(scratch.apply(parts.size()));
    }
    ChecksummedOutput part = parts.get(place / bufferRecords).output();
    part.putInt(place % bufferRecords);
    part.putLongs(record, 0, longs);
  }

  /** Hands over the records by ascending place, in an array that it uses again. */
  void drain(Consumer<long[]> output) {
    parts.forEach(ScratchFile::finish);
    long[] record = new long[longs];
    for (int place = 0; place < records; place++) {
      if (place % bufferRecords == 0 && !parts.isEmpty()) {
        fill(parts.get(place / bufferRecords));
      }
      System.arraycopy(buffer, place % bufferRecords * longs, record, 0, longs);
      output.accept(record);
    }
  }

  private void fill(ScratchFile part) {
    try (ChecksummedInput input = part.open()) {
      while (input.remaining() > 0) {
        input.getLongs(buffer, input.getInt() * longs, longs);
      }
      input.finish();
    }
  }

  @Override
  public void close() {
    parts.forEach(ScratchFile::close);
  }
}
