package io.vicinal.core.remote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Recognizes readers that go through a file in order, by the pages that they miss. Such a reader
 * gets twice as many pages ahead as it has had. Thread safe.
 */
final class ReadAhead {
  private static final int READERS = 8;
  private static final int MOST_PAGES = (8 << 20) / PagedFile.PAGE_BYTES;

  /** A reader may pass so many cached pages between two misses. */
  private static final int MOST_SKIPPED = 16;

  /** The runs of pages that were fetched for the last readers, the oldest first. */
  private final Deque<Run> runs = new ArrayDeque<>();

  private record Run(int from, int to) {}

  /** Where to end the fetch for a reader that misses a page, and wants those before another. */
  synchronized int end(int missed, int wantedEnd) {
    Optional<Run> own =
        runs.stream()
            .filter(run -> missed >= run.to() && missed - run.to() <= MOST_SKIPPED)
            .findFirst();
    own.ifPresent(runs::remove);
    int from = own.map(Run::from).orElse(missed);
    int end = Math.max(wantedEnd, missed + 2 * Math.min(MOST_PAGES / 2, missed - from));
    runs.add(new Run(from, end));
    if (runs.size() > READERS) {
      runs.remove();
    }
    return end;
  }
}
