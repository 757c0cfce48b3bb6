package io.vicinal.core.segment;

import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.io.ChecksummedInput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/** Sorts more keys than fit memory: as runs in scratch files, which are merged. For one thread. */
final class KeyRuns implements AutoCloseable {
  private final IndexOutput output;
  private final List<ScratchFile> runs = new ArrayList<>();
  private int size;

  KeyRuns(IndexOutput output) {
    this.output = output;
  }

  void add(KeyIndex sorted) {
    ScratchFile run = output.scratch("run-" + runs.size());
    runs.add(run);
    sorted.forEach((key, row) -> {
      run.output().putLong(key);
      run.output().putInt(row);
    });
    run.finish();
    size += sorted.size();
  }

  int size() {
    return size;
  }

  /** Hands over the entries of all runs, by key and then by row. */
  void merge(KeyIndex.EntryVisitor visitor) {
    List<ChecksummedInput> inputs = new ArrayList<>();
    try {
      Queue<Head> heads =
          new PriorityQueue<>(Comparator.comparingLong(Head::key).thenComparingInt(Head::row));
      for (ScratchFile run : runs) {
        inputs.add(run.open());
        advance(inputs.get(inputs.size() - 1), heads);
      }
      for (Head least = heads.poll(); least != null; least = heads.poll()) {
        visitor.visit(least.key(), least.row());
        advance(least.rest(), heads);
      }
    } finally {
      inputs.forEach(ChecksummedInput::close);
    }
  }

  private record Head(long key, int row, ChecksummedInput rest) {}

  private static void advance(ChecksummedInput run, Queue<Head> heads) {
    if (run.remaining() == 0) {
      run.finish();
    } else {
      heads.add(new Head(run.getLong(), run.getInt(), run));
    }
  }

  @Override
  public void close() {
    runs.forEach(ScratchFile::close);
  }
}
