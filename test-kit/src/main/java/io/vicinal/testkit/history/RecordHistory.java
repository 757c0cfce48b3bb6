package io.vicinal.testkit.history;

import io.vicinal.testkit.history.RecordCall.Kind;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The calls of many clients on one record, of which there was none at first.
 *
 * <p>They are linearizable if there is an order in which each call has the result that it had, and
 * none comes before one that had ended when it began (Herlihy and Wing, 1990). The search for it is
 * that of Wing and Gong (1993), which never looks twice at the same calls with the same state
 * (Lowe, 2017). For one thread.
 */
final class RecordHistory {
  private final List<RecordCall> calls;
  private final Set<Point> seen = new HashSet<>();

  /** How far an order has come: which calls it has, and what they left. */
  private record Point(BitSet done, long state) {}

  RecordHistory(List<RecordCall> calls) {
    this.calls = calls.stream().sorted(Comparator.comparingLong(RecordCall::began)).toList();
  }

  boolean isLinearizable() {
    return goesOn(new BitSet(calls.size()), RecordCall.NONE);
  }

  private boolean goesOn(BitSet done, long state) {
    long firstEnd = RecordCall.NEVER;
    for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
      firstEnd = Math.min(firstEnd, calls.get(i).ended());
    }
    if (firstEnd == RecordCall.NEVER) {
      // What is left may never have happened.
      return true;
    }
    // Those without an answer can wait, and where they were never seen, for ever.
    return goesOn(done, state, firstEnd, call -> !call.isUnknown())
        || goesOn(done, state, firstEnd, call -> call.isUnknown() && matters(call));
  }

  private boolean goesOn(BitSet done, long state, long firstEnd, Predicate<RecordCall> candidates) {
    for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
      RecordCall call = calls.get(i);
      if (call.began() > firstEnd) {
        return false;
      }
      long next = candidates.test(call) ? call.after(state) : RecordCall.IMPOSSIBLE;
      if (next != RecordCall.IMPOSSIBLE) {
        BitSet more = (BitSet) done.clone();
        more.set(i);
        if (seen.add(new Point(more, next)) && goesOn(more, next)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether an answer to another call can depend on whether this one had its effect. */
  private boolean matters(RecordCall unanswered) {
    return unanswered.kind() == Kind.DELETE
        || calls.stream()
            .anyMatch(call ->
                call.kind() == Kind.REFUSED_INSERT
                    || (call.kind() == Kind.GET && call.value() == unanswered.value()));
  }

  /** The values that somebody found. */
  Set<Long> found() {
    return calls.stream()
        .filter(call -> call.kind() == Kind.GET)
        .map(RecordCall::value)
        .collect(Collectors.toSet());
  }

  /** The calls by their beginning, one a line. */
  @Override
  public String toString() {
    StringBuilder lines = new StringBuilder();
    calls.forEach(call -> lines.append(call).append('\n'));
    return lines.toString();
  }
}
