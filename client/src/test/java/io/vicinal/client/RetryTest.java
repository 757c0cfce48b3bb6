package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.client.RetryPolicy.UnknownOutcome;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

/** What a caller is told of a write whose attempts all failed. */
final class RetryTest {
  /** The caller was told that nothing was written, and that its number was not used up. */
  @Test
  void anOutcomeStaysUnknownWhenTheNextAttemptIsRefused() {
    assertThat(after(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNAVAILABLE))
        .isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }

  @Test
  void ofAttemptsWithoutAnEffectTheLastCounts() {
    assertThat(after(ErrorCode.UNAVAILABLE, ErrorCode.TOO_LARGE)).isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void aThreadCountsEveryAttemptButTheFirst() {
    long before = RemoteDatabase.retriesOfThisThread();

    after(ErrorCode.UNAVAILABLE, ErrorCode.UNAVAILABLE, ErrorCode.TOO_LARGE);

    assertThat(RemoteDatabase.retriesOfThisThread() - before).isEqualTo(2);
  }

  @Test
  void changesOfColumnsAndNamesAreNeverSentTwice() {
    RetryPolicy eager = new RetryPolicy(3, Duration.ZERO, Duration.ZERO, UnknownOutcome.RETRY);
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64).notNull(),
                VectorField.of("v", 2, Metric.DOT)),
            List.of("id"));
    try (SilentNode node = SilentNode.start(new CollectionSpec("t", schema, 1), "127.0.0.1");
        RemoteDatabase database =
            RemoteDatabase.connect(
                ConnectionOptions.of("grpc://127.0.0.1:" + node.port()).withRetry(eager))) {
      List<Runnable> calls =
          List.of(
              () -> database.updateSchema("t", List.of(new SchemaChange.MakeNullable("v"))),
              () -> database.renameCollection("t", "u"));
      for (Runnable call : calls) {
        assertThat(catchThrowableOfType(VicinalException.class, call::run).code())
            .isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      }
      assertThat(node.alterations()).isEqualTo(2);
    }
  }

  private static ErrorCode after(ErrorCode... failures) {
    Iterator<ErrorCode> next = List.of(failures).iterator();
    RetryPolicy policy =
        new RetryPolicy(failures.length, Duration.ZERO, Duration.ZERO, UnknownOutcome.RETRY);
    try (Connection connection =
        Connection.open(ConnectionOptions.of("grpc://localhost:1"), new RootAllocator())) {
      return catchThrowableOfType(
              VicinalException.class,
              () -> connection.attempt(Effect.WRITE, policy, () -> fail(next.next())))
          .code();
    }
  }

  private static Object fail(ErrorCode code) {
    throw new VicinalException(code, "simulated");
  }
}
