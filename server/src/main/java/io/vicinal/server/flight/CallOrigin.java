package io.vicinal.server.flight;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.TraceContext;
import io.vicinal.arrow.TableView;
import io.vicinal.protocol.LayoutHeader;
import io.vicinal.server.logging.RequestIds;
import org.apache.arrow.flight.CallHeaders;
import org.apache.arrow.flight.CallInfo;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightProducer.CallContext;
import org.apache.arrow.flight.FlightServerMiddleware;
import org.apache.arrow.flight.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * What the headers of a call say of its origin: its id, which is made up if there is none and sent
 * back, its trace, who calls, and whether that is a client that reads the layout of storage.
 */
final class CallOrigin implements FlightServerMiddleware {
  private static final Key<CallOrigin> KEY = Key.of(RequestIds.HEADER);
  private static final String AUTHORIZATION = "authorization";

  private final TraceContext trace;
  private final @Nullable String authorization;
  private final boolean readsStorage;

  private CallOrigin(TraceContext trace, @Nullable String authorization, boolean readsStorage) {
    this.readsStorage = readsStorage;
    this.trace = trace;
    this.authorization = authorization;
  }

  /** The id and the trace of a call. */
  static TraceContext trace(CallContext context) {
    return context.getMiddleware(KEY).trace;
  }

  /** The credentials that came with a call, if any did. */
  static @Nullable String authorization(CallContext context) {
    return context.getMiddleware(KEY).authorization;
  }

  /** How the caller wants to see the records of a collection. */
  static TableView view(CallContext context, CollectionSchema schema) {
    return context.getMiddleware(KEY).readsStorage ? TableView.STORAGE : TableView.of(schema);
  }

  static Key<CallOrigin> key() {
    return KEY;
  }

  static CallOrigin onCallStarted(CallInfo info, CallHeaders incoming, RequestContext context) {
    return new CallOrigin(
        TraceContext.parse(incoming.get(TraceContext.HEADER))
            .withRequestId(RequestIds.accept(incoming.get(RequestIds.HEADER))),
        incoming.get(AUTHORIZATION),
        LayoutHeader.STORAGE.equals(incoming.get(LayoutHeader.NAME)));
  }

  @Override
  public void onBeforeSendingHeaders(CallHeaders outgoing) {
    outgoing.insert(RequestIds.HEADER, trace.requestId());
  }

  @Override
  public void onCallCompleted(CallStatus status) {}

  @Override
  public void onCallErrored(Throwable error) {}
}
