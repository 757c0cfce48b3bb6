package io.vicinal.flink.transaction;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.Target;

/** What a job is told when the collection's last transaction is not the one that it expects. */
final class BrokenChain {
  private BrokenChain() {}

  static VicinalException of(Target target, String writer, CommitSummary last, Link expected) {
    Link found = Link.of(last);
    String cause =
        found.number() >= expected.number()
            ? "another sink has the same transactional id, or this one was restored from an older"
                + " state than its last. To write the changes since then again"
            : "the collection was restored or made anew, or another sink has the same transactional"
                + " id. "
                + resumption(last)
                + CollectionWatch.RELOAD
                + ". To go on without what is missing";
    return new VicinalException(
        ErrorCode.WRITER_REPLACED,
        "the last transaction of writer '%s' in %s is %s; expected %s: %s, give the sink a new one"
            .formatted(writer, target, found, expected, cause));
  }

  /** The advice to restore the checkpoint of a commit; empty if the commit names none. */
  static String resumption(CommitSummary last) {
    String checkpoint = last.properties().get(Transaction.CHECKPOINT_PROPERTY);
    return checkpoint == null
        ? ""
        : ("To continue exactly once after a restore or the promotion of a standby, restore the job"
                + " from checkpoint %s, or from the next one if that one did not complete. ")
            .formatted(Printable.of(checkpoint));
  }
}
