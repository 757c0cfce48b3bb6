package io.vicinal.server.flight.call;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.TableView;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.json.RecurringJson;
import io.vicinal.protocol.transport.LayoutHeader;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.protocol.transport.RateLimitHeaders;
import io.vicinal.protocol.transport.SchemaHeader;
import io.vicinal.server.audit.ClientRequest;
import io.vicinal.server.logging.RequestIds;
import java.util.Optional;
import org.apache.arrow.flight.CallHeaders;
import org.apache.arrow.flight.CallInfo;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightMethod;
import org.apache.arrow.flight.FlightProducer.CallContext;
import org.apache.arrow.flight.FlightServerMiddleware;
import org.apache.arrow.flight.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Reads the headers that identify a call: its request id, which is generated if absent and sent
 * back, its trace, its caller, its protocol, its schema, and whether it reads the storage layout.
 */
public final class CallOrigin implements FlightServerMiddleware {
  private static final Key<CallOrigin> KEY = Key.of(RequestIds.HEADER);
  private static final String AUTHORIZATION = "authorization";
  private static final RecurringJson<ReadColumns> COLUMNS =
      new RecurringJson<>(header -> ReadColumns.parse(new String(header, UTF_8)));

  private final FlightMethod method;
  private final TraceContext trace;
  private final @Nullable String authorization;
  private final @Nullable String schema;
  private final @Nullable String attempt;
  private final ProtocolVersion version;
  private final boolean readsStorage;
  private final boolean takesHeartbeats;

  private CallOrigin(FlightMethod method, CallHeaders incoming) {
    this.method = method;
    this.trace =
        TraceContext.parse(incoming.get(TraceContext.HEADER))
            .withRequestId(RequestIds.accept(incoming.get(RequestIds.HEADER)));
    this.authorization = incoming.get(AUTHORIZATION);
    this.schema = incoming.get(SchemaHeader.NAME);
    this.attempt = incoming.get(WriteAttempt.HEADER);
    this.version = ProtocolVersion.of(incoming.get(ProtocolVersion.HEADER), schema);
    this.readsStorage = LayoutHeader.STORAGE.equals(incoming.get(LayoutHeader.NAME));
    this.takesHeartbeats =
        method == FlightMethod.DO_PUT && incoming.containsKey(RateLimitHeaders.HEARTBEATS);
  }

  /** The id and the trace of a call. */
  public static TraceContext trace(CallContext context) {
    return context.getMiddleware(KEY).trace;
  }

  /** A call as a gate sees it, with the type of its action or the empty string. */
  public static ClientRequest request(CallContext context, String action) {
    CallOrigin origin = context.getMiddleware(KEY);
    ClientRequest.Kind kind =
        switch (origin.method) {
          case DO_PUT -> ClientRequest.Kind.WRITE_STREAM;
          case DO_EXCHANGE -> ClientRequest.Kind.SEARCH_STREAM;
          case DO_ACTION ->
              action.equals(Actions.SEARCH_TABLE)
                  ? ClientRequest.Kind.SEARCH_STREAM
                  : ClientRequest.Kind.COMMAND;
          default -> ClientRequest.Kind.READ;
        };
    return new ClientRequest(
        kind,
        origin.method.name(),
        action,
        origin.trace.requestId(),
        ClientAddress.current(),
        origin.authorization);
  }

  /** See {@link RateLimitHeaders#HEARTBEATS}. */
  static boolean takesHeartbeats(CallContext context) {
    return context.getMiddleware(KEY).takesHeartbeats;
  }

  /** The version of the protocol in which to answer the caller. */
  public static ProtocolVersion version(CallContext context) {
    return context.getMiddleware(KEY).version;
  }

  /** The attempt that the call's writes belong to, if the caller names one. */
  public static Optional<WriteAttempt> attempt(CallContext context) {
    return Optional.ofNullable(context.getMiddleware(KEY).attempt).map(WriteAttempt::parse);
  }

  /** The schema that the caller names; none for the present one. */
  public static Optional<SchemaKey> schema(CallContext context) {
    return Optional.ofNullable(context.getMiddleware(KEY).schema)
        .filter(text -> !text.equals(SchemaHeader.CURRENT) && !text.startsWith(SchemaHeader.NAMES))
        .map(SchemaKey::parse);
  }

  /** The columns that the caller expects under their names; see {@link SchemaHeader#NAMES}. */
  public static Optional<ReadColumns> names(CallContext context) {
    return Optional.ofNullable(context.getMiddleware(KEY).schema)
        .filter(text -> text.startsWith(SchemaHeader.NAMES))
        .map(text -> COLUMNS.parse(text.substring(SchemaHeader.NAMES.length()).getBytes(UTF_8)));
  }

  /** How the caller wants to see the records of a collection. */
  public static TableView view(CallContext context, CollectionSchema schema) {
    return readsStorage(context) ? TableView.STORAGE : TableView.of(schema);
  }

  /** Whether the caller wants records as they are stored, whatever table was declared. */
  public static boolean readsStorage(CallContext context) {
    return context.getMiddleware(KEY).readsStorage;
  }

  public static Key<CallOrigin> key() {
    return KEY;
  }

  public static CallOrigin onCallStarted(
      CallInfo info, CallHeaders incoming, RequestContext context) {
    return new CallOrigin(info.method(), incoming);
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
