package io.vicinal.server.flight.call;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Admission;

/**
 * Ends calls whose messages {@link CallMemory} refuses. A stream is ended by its reader, unless a
 * message is above the limit: the reader may be busy for seconds, in which gigabytes can arrive.
 */
public final class CallAdmission implements ServerInterceptor {
  private final Admission admission;
  private final long maxMessageBytes;

  /** A message has at most so many bytes, also once it is decompressed. */
  public CallAdmission(Admission admission, long maxMessageBytes) {
    this.admission = admission;
    this.maxMessageBytes = maxMessageBytes;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CallMemory memory = CallMemory.current();
    if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      AbortableCall<Q, A> stream = new AbortableCall<>(call);
      ReadAhead<Q, A> readAhead = new ReadAhead<>(stream, admission, memory);
      memory.onOversize(reason ->
          stream.abort(
              memory.isWrite() && readAhead.hasUnfinished() ? amidWrites(reason) : reason));
      return InboundMessages.watch(readAhead, headers, next, maxMessageBytes);
    }
    ServerCall.Listener<Q> listener = next.startCall(call, headers);
    // A refusal precedes the end of the one message, so nobody else is using the call.
    memory.onRefusal(reason -> FlightErrors.close(call, reason));
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onHalfClose() {
        if (!memory.isRefused()) {
          super.onHalfClose();
        }
      }
    };
  }

  private static VicinalException amidWrites(VicinalException reason) {
    return new VicinalException(
        ErrorCode.UNKNOWN_OUTCOME,
        reason.getMessage()
            + "; earlier batches that are not acknowledged may or may not have been applied",
        reason);
  }
}
