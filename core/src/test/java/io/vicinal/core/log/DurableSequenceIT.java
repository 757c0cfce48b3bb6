package io.vicinal.core.log;

import io.vicinal.core.Linearizability;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Test;

class DurableSequenceIT {
  @Test
  void whoeverSyncsARecordIsOnTheDiskAfterItsCommit() {
    Linearizability.check(Commits.class, Disk.class);
  }

  /** Writers that commit records, as the log lets them. */
  public static class Commits {
    private final DurableSequence durable = new DurableSequence(0);

    @Operation
    public void commit(@Param(gen = IntGen.class, conf = "1:4") int sequence) {
      if (!durable.reachedWithoutTurn(sequence)) {
        durable.raise(sequence);
        durable.endTurn();
      }
    }

    @Operation
    public long value() {
      return durable.value();
    }
  }

  /** The sequential specification. */
  public static class Disk {
    private long value;

    public void commit(int sequence) {
      value = Math.max(value, sequence);
    }

    public long value() {
      return value;
    }
  }
}
