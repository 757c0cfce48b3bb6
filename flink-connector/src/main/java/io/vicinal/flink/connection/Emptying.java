package io.vicinal.flink.connection;

import io.vicinal.api.CommitMode;
import io.vicinal.client.SharedWriters;
import java.util.List;

/** Empties a collection whose table was truncated. */
public final class Emptying {
  private static final SharedWriters WRITERS = new SharedWriters("flink/truncate-");

  private Emptying() {}

  /** Deletes all records in one step, and the tombstones too: a row may return in any version. */
  public static void run(RetryingClient calls) throws InterruptedException {
    calls.run(collection -> WRITERS.commit(collection, List.of(), CommitMode.REPLACE));
  }
}
