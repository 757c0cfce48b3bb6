package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Takes numbered columns through their lives: column n is added in round n, renamed in the next,
 * widened in the one after, and then dropped. For one thread.
 */
final class ColumnChanges {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final int FIRST_ROUND = 3;

  /** The columns with which a collection meets every kind of change in the first round. */
  static final List<Attribute> AT_FIRST = before(FIRST_ROUND);

  private int round = FIRST_ROUND;

  /** The number of a column, under either of its names. */
  static int number(Attribute column) {
    return Integer.parseInt(column.name().replaceAll("\\D", ""));
  }

  /** What has become of {@link #AT_FIRST}. */
  List<Attribute> present() {
    return before(round);
  }

  private static List<Attribute> before(int round) {
    return List.of(
        new Attribute("renamed" + (round - 3), ScalarType.INT64),
        new Attribute("renamed" + (round - 2), ScalarType.INT32),
        new Attribute("added" + (round - 1), ScalarType.INT32));
  }

  /** Makes the changes of a round, one by one, in every collection that has their columns. */
  void makeRound(Member through) {
    Attribute added = new Attribute("added" + round, ScalarType.INT32);
    Attribute dropped = present().get(0);
    Attribute widened = present().get(1);
    Attribute renamed = present().get(2);
    try (VectorDatabase database = through.connectPatiently()) {
      for (String name : Clients.COLLECTIONS) {
        Alteration table = new Alteration(database, name);
        table.make(new SchemaChange.Add(added), columns -> !columns.contains(added));
        table.make(
            new SchemaChange.Rename(renamed.name(), "renamed" + number(renamed)),
            columns -> columns.contains(renamed));
        table.make(
            new SchemaChange.Widen(widened.name(), ScalarType.INT64),
            columns -> columns.contains(widened));
        table.make(new SchemaChange.Drop(dropped.name()), columns -> columns.contains(dropped));
      }
    }
    round++;
  }

  private record Alteration(VectorDatabase database, String collection) {
    private static final Set<ErrorCategory> REPEATED =
        Set.of(ErrorCategory.UNAVAILABLE, ErrorCategory.UNKNOWN_OUTCOME);

    /** A change of unknown outcome is repeated only while it is due. */
    void make(SchemaChange change, Predicate<List<Attribute>> isDue) {
      await(change + " of " + collection)
          .pollDelay(Duration.ZERO)
          .atMost(PATIENCE)
          .ignoreExceptionsMatching(
              e -> e instanceof VicinalException known && REPEATED.contains(known.category()))
          .until(
              () ->
                  database.updateSchema(
                      collection,
                      schema -> isDue.test(schema.attributes()) ? List.of(change) : List.of()),
              Objects::nonNull);
    }
  }
}
