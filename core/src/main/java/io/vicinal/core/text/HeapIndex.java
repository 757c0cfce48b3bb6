package io.vicinal.core.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Indexes a column on the heap, for a segment that grows or stores no such index. A search first
 * adds the rows that are missing, so writers do nothing for it.
 *
 * <p>It consists of runs. A new run takes in those before it that are not twice as large, so they
 * are few. Thread safe; one thread builds, and the others wait for it.
 */
final class HeapIndex {
  /** Of the tokens that are inverted at a time, and of two runs that are merged. */
  private static final long MOST_RUN_BYTES = 4 << 20;

  /** Building a run takes so many times that: its tokens, its lengths, and its bytes twice. */
  private static final int BUILDING = 4;

  /** So often a search that waits asks whether its client has gone. */
  private static final long POLL_MILLIS = 200;

  private final String column;
  private final MemoryBudget budget;
  private final boolean isBounded;
  private final Reservation memory;
  private final long runBytes;
  private final Lock building = new ReentrantLock();
  private volatile List<TextIndex> runs = List.of();

  /**
   * An index without rows.
   *
   * @param isBounded whether the segment is sealed before it gets large. Its index then cannot be
   *     refused, since what is acknowledged is searchable
   */
  HeapIndex(String column, MemoryBudget budget, boolean isBounded) {
    this.column = column;
    this.budget = budget;
    this.isBounded = isBounded;
    this.memory = budget.charge(MemoryPart.ATTRIBUTES, 0);
    this.runBytes = Math.min(MOST_RUN_BYTES, budget.limit(MemoryPart.ATTRIBUTES) / (4 * BUILDING));
  }

  /** How many of the first rows it has. */
  int rows() {
    return endRow(runs);
  }

  /**
   * Runs that have all rows of a column, and perhaps later ones.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if there is no room for them
   */
  List<TextIndex> covering(TextColumn texts) {
    RequestMeter meter = RequestMeter.current();
    while (rows() < texts.count()) {
      meter.requireWanted();
      if (awaitTurn()) {
        try {
          extend(texts, meter);
        } finally {
          memory.set(bytes());
          building.unlock();
        }
      }
    }
    return runs;
  }

  private boolean awaitTurn() {
    try {
      return building.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted while a text was indexed", e);
    }
  }

  private long bytes() {
    return runs.stream().mapToLong(TextIndex::bytes).sum();
  }

  /** Adds one run, unless another thread has. */
  private void extend(TextColumn texts, RequestMeter meter) {
    if (rows() < texts.count()) {
      reserve(bytes() + BUILDING * runBytes);
      List<TextIndex> all = new ArrayList<>(runs);
      add(all, invert(texts, rows(), meter), meter);
      runs = List.copyOf(all);
    }
  }

  private void reserve(long bytes) {
    if (isBounded) {
      memory.set(bytes);
    } else if (!budget.lazyIndexes().makeRoom(memory, bytes)) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          ("Cannot match in '%s': a segment does not store its text index, and there is no room to"
                  + " build that on the heap. Wait until the segments are rewritten, search a"
                  + " snapshot or directory that has the index, or %s")
              .formatted(Printable.of(column), budget.moreMemory()));
    }
  }

  private TextIndex invert(TextColumn texts, int firstRow, RequestMeter meter) {
    Inverter inverter = new Inverter(texts.analysis());
    int[] lengths = new int[Math.min(texts.count() - firstRow, 1 + (int) runBytes / Long.BYTES)];
    AtomicInteger rows = new AtomicInteger(lengths.length);
    texts
        .strings()
        .forEach(
            firstRow,
            (row, text) -> {
              meter.requireWanted();
              if (row - firstRow >= lengths.length || inverter.bytes() > runBytes) {
                rows.set(Math.min(row - firstRow, lengths.length));
                return false;
              }
              lengths[row - firstRow] = inverter.add(row, text);
              return true;
            });
    return TextWriter.inMemory(
        new TextWriter.Content(
            firstRow, Arrays.copyOf(lengths, rows.get()), List.of(inverter.drainAsSource())),
        meter::requireWanted);
  }

  private void add(List<TextIndex> all, TextIndex run, RequestMeter meter) {
    TextIndex last = run;
    while (!all.isEmpty()) {
      TextIndex before = all.get(all.size() - 1);
      if (before.bytes() > 2 * last.bytes() || before.bytes() + last.bytes() > runBytes) {
        break;
      }
      List<IndexPart<TextIndex>> both =
          List.of(new IndexPart<>(before, row -> true), new IndexPart<>(last, row -> true));
      last = TextWriter.inMemory(Renumbering.merge(both, before.firstRow()), meter::requireWanted);
      all.remove(all.size() - 1);
    }
    all.add(last);
  }

  private static int endRow(List<TextIndex> runs) {
    return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).endRow();
  }

  void close() {
    memory.close();
  }
}
