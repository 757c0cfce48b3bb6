package io.vicinal.core.attribute;

import io.vicinal.core.io.HeapInput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Sorts rows by their keys into a {@link SortedRun} on the heap. */
final class RunBuilder {
  /** A run has no more, so that whoever builds it is not held up for long. */
  private static final int MOST_ROWS = 1 << 20;

  /** A key with so many rows has a block to itself. */
  private static final int FREQUENT = 8;

  /** A shared block ends with the key at which it has so many rows. */
  private static final int SHARED_ROWS = 16;

  private RunBuilder() {}

  /**
   * Sorts the rows from {@code first} on, up to but without {@code end}.
   *
   * @param mostBytes the run ends earlier, with the row whose keys make the sort take more
   * @param room says whether the sort may take so many bytes in all
   * @return empty if there was no room
   */
  static Optional<SortedRun> sort(
      RowKeys source, int first, int end, long mostBytes, LongPredicate room) {
    int most = first + Math.min(MOST_ROWS, end - first);
    KeySorter sorter = new KeySorter(room);
    int next = first;
    while (next < most && sorter.bytes() <= mostBytes && !sorter.isRefused()) {
      int row = next++;
      source.forEach(row, key -> sorter.add(row, key));
    }
    if (sorter.isRefused()) {
      return Optional.empty();
    }
    sorter.sort();
    return Optional.of(encode(first, next, sorter));
  }

  private static SortedRun encode(int firstRow, int endRow, KeySorter sorted) {
    int[] starts = blockStarts(sorted);
    int count = starts.length - 1;
    long[] blocks = new long[starts.length];
    ByteArrayOutputStream separators = new ByteArrayOutputStream();
    for (int block = 0; block < count; block++) {
      int start = starts[block];
      boolean isShared = sorted.nextKey(start) < starts[block + 1];
      blocks[block] = RunLayout.block(start, separators.size(), isShared);
      byte[] key = sorted.key(start);
      boolean isCut = isShared && start > 0;
      separators.write(
          key, 0, isCut ? Arrays.mismatch(sorted.key(start - 1), key) + 1 : key.length);
    }
    blocks[count] = RunLayout.block(sorted.size(), separators.size(), false);
    RunLayout layout = new RunLayout(firstRow, endRow, sorted.size(), count, separators.size());
    ByteBuffer bytes =
        ByteBuffer.allocate(Math.toIntExact(layout.bytes())).order(ByteOrder.LITTLE_ENDIAN);
    for (long block : blocks) {
      bytes.putLong(block);
    }
    for (int place = 0; place < sorted.size(); place++) {
      bytes.putInt(sorted.row(place));
    }
    bytes.put(separators.toByteArray());
    return new SortedRun(layout, new HeapInput(bytes.array()), 0);
  }

  private static int[] blockStarts(KeySorter sorted) {
    IntStream.Builder starts = IntStream.builder();
    int room = 0;
    for (int place = 0; place < sorted.size(); ) {
      int rows = sorted.nextKey(place) - place;
      if (rows >= FREQUENT || room <= 0) {
        starts.add(place);
        room = rows >= FREQUENT ? 0 : SHARED_ROWS;
      }
      room -= rows;
      place += rows;
    }
    return starts.add(sorted.size()).build().toArray();
  }
}
