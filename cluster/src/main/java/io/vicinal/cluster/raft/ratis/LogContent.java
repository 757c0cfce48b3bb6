package io.vicinal.cluster.raft.ratis;

import io.vicinal.core.io.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The entries of a file of a log, up to the first thing that is none.
 *
 * @param file which file
 * @param terms of each entry, from the first on
 * @param end where the last one ends in the file
 * @param length of the file
 */
record LogContent(LogFile file, List<Long> terms, int end, int length) {
  /**
   * Reads a file.
   *
   * @throws DamagedFileException when it has not the header of a log, or other entries than its
   *     name says
   */
  static LogContent read(LogFile file) throws IOException {
    return read(file, bytes -> {});
  }

  /** Reads a file, and tells {@code pace} the length of each entry that it has verified. */
  static LogContent read(LogFile file, LongConsumer pace) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.path()));
    int end = LogFrame.FILE_HEADER.length;
    byte[] header = Arrays.copyOf(bytes.array(), end);
    if (!Arrays.equals(header, LogFrame.FILE_HEADER)) {
      throw new DamagedFileException(
          file.path().toString(), 0, "the header of a log", Arrays.toString(header));
    }
    LogOwner owner = LogOwner.of(file.path());
    List<Long> terms = new ArrayList<>();
    for (LogFrame frame = LogFrame.read(bytes, end);
        frame != null;
        frame = LogFrame.read(bytes, end)) {
      long expected = file.first() + terms.size();
      if (frame.index() != expected) {
        throw new DamagedFileException(
            file.path().toString(), end, "entry " + expected, "entry " + frame.index());
      }
      frame.requireOf(owner, file.path(), end);
      terms.add(frame.entry().getTerm());
      pace.accept(frame.end() - end);
      end = frame.end();
    }
    return new LogContent(file, terms, end, bytes.limit());
  }

  /** The last entry, or the one before the first. */
  long last() {
    return file.first() + terms.size() - 1;
  }

  /** The term of an entry that is in the file. */
  long term(long entry) {
    return terms.get((int) (entry - file.first()));
  }

  /** Whether there is an entry, and nothing behind the last one. */
  boolean endsWithAnEntry() {
    return !terms.isEmpty() && end == length;
  }

  /** Refuses a closed file that has not all the entries that its name promises. */
  void requireWhole() {
    if (file.last().isPresent() && last() < file.last().getAsLong()) {
      throw new DamagedFileException(
          file.path().toString(), end, "entry " + (last() + 1), "bytes that are none");
    }
  }
}
