package io.vicinal.core.text;

import io.vicinal.api.internal.RequestMeter;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.memory.LazyIndexes;
import io.vicinal.core.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Indexes a column on the heap, for a segment that grows or stores no such index. A search first
 * adds the rows that are missing, so writers do nothing for it.
 *
 * <p>It consists of runs. A new run takes in those before it that are not twice as large, so they
 * are few. The budget may take its memory back. Runs for which there is no room serve one search,
 * and are charged to its request. Thread safe; one thread builds, and the others wait for it.
 */
final class HeapIndex {
  /** Of the tokens that are inverted at a time, and of two runs that are merged. */
  private static final long RUN_BYTES = 8 << 20;

  private final LazyIndexes.Lease lease;
  private volatile List<TextIndex> runs = List.of();

  HeapIndex(MemoryBudget budget, Runnable evicted) {
    this.lease = budget.lazyIndexes().lease(evicted);
  }

  /** Runs that have all rows of a column, and perhaps later ones. */
  List<TextIndex> covering(TextColumn column) {
    lease.use();
    List<TextIndex> known = runs;
    return endRow(known) >= column.count() ? known : extend(column);
  }

  private synchronized List<TextIndex> extend(TextColumn column) {
    RequestMeter meter = RequestMeter.current();
    List<TextIndex> all = new ArrayList<>(runs);
    while (endRow(all) < column.count()) {
      TextIndex run = invert(column, endRow(all), meter);
      add(all, run, meter);
      if (lease.tryResize(all.stream().mapToLong(TextIndex::bytes).sum())) {
        runs = List.copyOf(all);
      } else {
        lease.awaitRoom();
        meter.take(run.bytes());
      }
    }
    return all;
  }

  private static TextIndex invert(TextColumn column, int firstRow, RequestMeter meter) {
    Inverter inverter = new Inverter(column.analyzer());
    int[] lengths = new int[Math.min(column.count() - firstRow, (int) RUN_BYTES / Long.BYTES)];
    AtomicInteger rows = new AtomicInteger(lengths.length);
    column
        .strings()
        .forEach(
            firstRow,
            (row, text) -> {
              meter.requireWanted();
              if (row - firstRow >= lengths.length || inverter.bytes() >= RUN_BYTES) {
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

  private static void add(List<TextIndex> runs, TextIndex run, RequestMeter meter) {
    TextIndex last = run;
    while (!runs.isEmpty()) {
      TextIndex before = runs.get(runs.size() - 1);
      if (before.bytes() > 2 * last.bytes() || before.bytes() + last.bytes() > RUN_BYTES) {
        break;
      }
      List<IndexPart<TextIndex>> both =
          List.of(new IndexPart<>(before, row -> true), new IndexPart<>(last, row -> true));
      last = TextWriter.inMemory(Renumbering.merge(both, before.firstRow()), meter::requireWanted);
      runs.remove(runs.size() - 1);
    }
    runs.add(last);
  }

  private static int endRow(List<TextIndex> runs) {
    return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).endRow();
  }

  void close() {
    lease.close();
  }
}
