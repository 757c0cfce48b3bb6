package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.client.RemoteErrors.Effect;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import org.apache.arrow.flight.CallStatus;
import org.junit.jupiter.api.Test;

final class RemoteErrorsTest {
  private final RemoteErrors errors = new RemoteErrors(URI.create("grpc://127.0.0.1:8741"));

  @Test
  void takesAChannelThatClosesAsACallStartsForABrokenConnection() {
    // What gRPC reports if a node is killed before the call's headers are written.
    RuntimeException closed =
        CallStatus.UNKNOWN
            .withDescription("channel closed")
            .withCause(new ClosedChannelException())
            .toRuntimeException();

    assertThat(errors.of(closed, Effect.NONE).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(errors.of(closed, Effect.WRITE).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }

  @Test
  void takesAFaultOfThisProcessForNoOutage() {
    RuntimeException own =
        CallStatus.INTERNAL.withCause(new IllegalStateException("a defect")).toRuntimeException();

    assertThat(errors.of(own, Effect.NONE).code()).isEqualTo(ErrorCode.INTERNAL);
  }
}
