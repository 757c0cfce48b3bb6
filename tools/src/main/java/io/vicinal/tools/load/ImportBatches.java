package io.vicinal.tools.load;

import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.server.flight.scan.RecordSize;
import io.vicinal.server.text.TextIntake;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gathers the rows of an import to batches for the model, and those to messages. For one thread.
 */
final class ImportBatches {
  /** Of these a writer has some on their way. */
  private static final long BATCH_BYTES = 2L << 20;

  /** Short records take many times their size on the heap. */
  private static final int BATCH_ROWS = 8_192;

  /** A model takes seconds for so much, and its chunks are many times as large. */
  private static final long TEXT_BYTES = 256L << 10;

  private static final int TEXT_ROWS = 256;

  private final Batch messages;
  private final Batch first;

  ImportBatches(TextIntake intake, Destination target) {
    this.messages = new Batch(BATCH_ROWS, BATCH_BYTES, target::write);
    this.first =
        intake.isIdle()
            ? messages
            : new Batch(
                TEXT_ROWS,
                TEXT_BYTES,
                rows -> intake.complete(rows, Long.MAX_VALUE).forEach(messages::add));
  }

  void add(VectorRecord row) {
    first.add(new Mutation.Upsert(row));
  }

  void flush() {
    first.flush();
    messages.flush();
  }

  private static final class Batch {
    private final int mostRows;
    private final long mostBytes;
    private final Consumer<List<Mutation>> full;
    private List<Mutation> changes = new ArrayList<>();
    private long rows;
    private long bytes;

    Batch(int mostRows, long mostBytes, Consumer<List<Mutation>> full) {
      this.mostRows = mostRows;
      this.mostBytes = mostBytes;
      this.full = full;
    }

    void add(Mutation change) {
      long size =
          change instanceof Mutation.Replace document
              ? document.chunks().stream().mapToLong(RecordSize::of).sum()
              : RecordSize.of(((Mutation.Upsert) change).record());
      // Before it is added: the largest change fits into a message only by itself.
      if (bytes + size > mostBytes || rows + WriteBatches.rows(change) > mostRows) {
        flush();
      }
      changes.add(change);
      rows += WriteBatches.rows(change);
      bytes += size;
    }

    void flush() {
      if (!changes.isEmpty()) {
        full.accept(changes);
        changes = new ArrayList<>();
        rows = 0;
        bytes = 0;
      }
    }
  }
}
