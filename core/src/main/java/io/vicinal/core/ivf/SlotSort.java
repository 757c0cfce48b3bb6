package io.vicinal.core.ivf;

import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Sorts codes into their slots in a buffer of bounded size. Codes that do not fit are first divided
 * among scratch files, each of which has the slots of one buffer. For one thread.
 */
final class SlotSort implements AutoCloseable {
  private final int rows;
  private final int longs;
  private final int bufferRows;
  private final long[] buffer;
  private final List<ScratchFile> parts = new ArrayList<>();

  /** For so many codes of so many longs. */
  SlotSort(int rows, int longs, int bufferBytes) {
    this.rows = rows;
    this.longs = longs;
    this.bufferRows = Math.max(1, bufferBytes / Long.BYTES / longs);
    this.buffer = new long[Math.min(rows, bufferRows) * longs];
  }

  /**
   * Writes the codes by ascending slot.
   *
   * @param codes hands over each code with its slot, once
   */
  void run(Consumer<ObjIntConsumer<long[]>> codes, IndexOutput scratch, ChecksummedOutput file) {
    if (rows <= bufferRows) {
      codes.accept((code, slot) -> System.arraycopy(code, 0, buffer, slot * longs, longs));
      file.putLongs(buffer, 0, buffer.length);
      return;
    }
    for (int first = 0; first < rows; first += bufferRows) {
      parts.add(scratch.scratch("part-" + parts.size()));
    }
    codes.accept(
        (code, slot) -> {
          ChecksummedOutput part = parts.get(slot / bufferRows).output();
          part.putInt(slot % bufferRows);
          part.putLongs(code, 0, longs);
        });
    parts.forEach(ScratchFile::finish);
    for (ScratchFile part : parts) {
      file.putLongs(buffer, 0, fill(part) * longs);
    }
  }

  /** Reads a part into the buffer; returns how many codes it has. */
  private int fill(ScratchFile part) {
    try (ChecksummedInput input = part.open()) {
      int count = 0;
      for (; input.remaining() > 0; count++) {
        input.getLongs(buffer, input.getInt() * longs, longs);
      }
      input.finish();
      return count;
    }
  }

  @Override
  public void close() {
    parts.forEach(ScratchFile::close);
  }
}
