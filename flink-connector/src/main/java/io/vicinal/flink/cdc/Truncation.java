package io.vicinal.flink.cdc;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.Emptying;
import io.vicinal.flink.connection.RetryingClient;
import java.util.Set;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEventType;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.apache.flink.streaming.api.transformations.SourceTransformation;
import org.apache.flink.table.api.ValidationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a table that was truncated or dropped, as {@code sink.truncate} says. The collection's
 * writer does so at the event's place among the rows, so a replay ends with the same records.
 */
record Truncation(Destination destination) {
  private static final Logger LOG = LoggerFactory.getLogger(Truncation.class);

  /** The events after which a table has no rows. */
  static final Set<SchemaChangeEventType> EVENTS =
      Set.of(SchemaChangeEventType.TRUNCATE_TABLE, SchemaChangeEventType.DROP_TABLE);

  /** What becomes of the records. */
  enum Reaction {
    FAIL,
    APPLY,
    IGNORE
  }

  /** The table's earlier rows must be acknowledged. */
  void follow(SchemaChangeEvent event) throws InterruptedException {
    String name = Destination.collection(event.tableId());
    String happened =
        "table %s was %s"
            .formatted(
                event.tableId(),
                event.getType() == SchemaChangeEventType.DROP_TABLE ? "dropped" : "truncated");
    switch (destination.truncate()) {
      case FAIL -> throw stop(name, happened);
      case IGNORE ->
          LOG.warn("The {}, and its collection keeps its records", Printable.of(happened));
      case APPLY -> {
        try (RetryingClient calls = destination.calls(name, null)) {
          Emptying.run(calls);
        }
        LOG.info("The {}, so its collection was emptied", Printable.of(happened));
      }
    }
  }

  private static SuppressRestartsException stop(String collection, String happened) {
    String message =
        ("Cannot go on with collection '%s': %s. Set '%s' to 'apply' to delete all its records, or"
                + " to 'ignore' to keep them, and resume the job from its latest checkpoint")
            .formatted(collection, happened, Destination.TRUNCATE.key());
    return new SuppressRestartsException(
        new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
  }

  /** Flink CDC sends a sink no event of a schema under this behavior. */
  void checkBehavior(SchemaChangeBehavior behavior) {
    if (behavior == SchemaChangeBehavior.IGNORE) {
      reportUnseen("'schema.change.behavior' is 'ignore'", "Choose another behavior, or");
    }
  }

  /** The PostgreSQL source of Flink CDC 3.5 and 3.6 drops these events, whatever its options. */
  void checkSource(Transformation<?> input) {
    for (Transformation<?> step : input.getTransitivePredecessors()) {
      if (step instanceof SourceTransformation<?, ?, ?> source
          && source.getSource().getClass().getSimpleName().startsWith("Postgres")) {
        reportUnseen(
            "Flink CDC's PostgreSQL source does not send it",
            "Give each table a BEFORE TRUNCATE trigger that deletes its rows, and");
      }
    }
  }

  private void reportUnseen(String reason, String remedy) {
    String message =
        "Cannot follow a TRUNCATE, since %s: the records would stay. %s set '%s' to 'ignore'"
            .formatted(reason, remedy, Destination.TRUNCATE.key());
    if (destination.truncate() == Reaction.IGNORE) {
      return;
    }
    if (destination.options().contains(Destination.TRUNCATE)) {
      throw new ValidationException(message);
    }
    LOG.warn(message);
  }
}
