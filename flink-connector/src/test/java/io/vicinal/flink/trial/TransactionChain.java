package io.vicinal.flink.trial;

import io.vicinal.api.CommitSummary;
import io.vicinal.flink.trial.Finding.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The transactions that were applied, as the sink's log tells them: from the last one that the
 * store knows, back by what each one follows. Those of checkpoints that failed are not on that way.
 *
 * @param last the store's number of the last transaction
 * @param links how many transactions the way has
 * @param changes in all of these
 * @param first what the earliest one follows, which is 0 unless the log lacks one
 */
record TransactionChain(long last, long links, long changes, String first) {

  private static final Pattern MADE =
      Pattern.compile("transaction (\\S+) follows (\\S+): (\\d+) changes");

  private record Link(String previous, long changes) {}

  static TransactionChain endingAt(CommitSummary last, Stream<String> log) {
    Map<String, Link> made = new HashMap<>();
    log.map(MADE::matcher)
        .filter(Matcher::find)
        .forEach(line -> made.put(line.group(1), new Link(line.group(2), number(line, 3))));
    long links = 0;
    long changes = 0;
    // Attempts that failed have made transactions of the same numbers.
    String part = last.properties().get("flink.first-part");
    String number = last.number() + (part == null ? "" : "/" + part);
    for (Link link = made.remove(number); link != null; link = made.remove(number)) {
      links++;
      changes += link.changes();
      number = link.previous();
    }
    return new TransactionChain(last.number(), links, changes, number);
  }

  /** What is wrong with it, if so many changes were to be applied. */
  List<Finding> judge(long expected) {
    List<String> details = new ArrayList<>();
    if (!first.equals("0")) {
      details.add("the log lacks transaction " + first);
    }
    if (links != last) {
      details.add(links + " transactions lead to " + last + "; expected " + last);
    }
    if (changes != expected) {
      details.add("the transactions have " + changes + " changes; expected " + expected);
    }
    return details.stream().map(detail -> new Finding(Kind.WRONG_TRANSACTIONS, detail)).toList();
  }

  private static long number(Matcher line, int group) {
    return Long.parseLong(line.group(group));
  }
}
