package io.vicinal.client;

import io.netty.handler.codec.http2.Http2Exception;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import io.vicinal.protocol.transport.ErrorHeader;
import io.vicinal.protocol.transport.RateLimitHeaders;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;
import org.jspecify.annotations.Nullable;

/** Turns what Flight throws into the errors of the api. */
final class RemoteErrors {
  /** What a request may have done by the time that its connection broke. */
  enum Effect {
    /** It only reads. */
    NONE,
    /** It may have been applied. */
    WRITE
  }

  private final URI uri;

  RemoteErrors(URI uri) {
    this.uri = uri;
  }

  /** The error of a call: the server's own where there is one, otherwise that of the transport. */
  VicinalException of(Throwable thrown, Effect effect) {
    Optional<VicinalException> known = Causes.find(thrown, VicinalException.class);
    if (known.isPresent()) {
      return known.get();
    }
    if (Causes.include(thrown, InterruptedException.class)) {
      return interrupted(thrown, effect);
    }
    FlightRuntimeException flight = Causes.find(thrown, FlightRuntimeException.class).orElse(null);
    if (flight == null) {
      return new VicinalException(
          ErrorCode.INTERNAL, "a call of " + uri + " failed in the client: " + thrown, thrown);
    }
    CallStatus status = flight.status();
    Optional<Duration> retryAfter =
        RateLimitHeaders.retryAfter(header(status, RateLimitHeaders.RETRY_AFTER_MILLIS));
    if (retryAfter.isPresent()) {
      return new RateLimitedException(status.description(), retryAfter.get());
    }
    return ErrorHeader.parse(header(status, ErrorHeader.NAME))
        .map(told -> error(told, status.description(), flight))
        .orElseGet(() -> ofTransport(flight, effect));
  }

  private static @Nullable String header(CallStatus status, String name) {
    return status.metadata() == null || !status.metadata().containsKey(name)
        ? null
        : status.metadata().get(name);
  }

  /** Keeps the thread interrupted, so that whoever would try again or wait anew does not. */
  private VicinalException interrupted(Throwable thrown, Effect effect) {
    Thread.currentThread().interrupt();
    return error(
        effect == Effect.WRITE ? ErrorCode.UNKNOWN_OUTCOME : ErrorCode.UNAVAILABLE,
        "interrupted while waiting for " + uri,
        thrown);
  }

  private VicinalException ofTransport(FlightRuntimeException flight, Effect effect) {
    if (speaksHttp1(flight)) {
      return error(
          ErrorCode.INVALID_CONFIGURATION,
          uri
              + " answers in HTTP/1.1, as a node's REST port does: this"
              + " is not the Flight port; expected"
              + " the node's --flight-port, which is 8741 by default",
          flight);
    }
    String detail = flight.status().code() + ": " + flight.status().description();
    return switch (isBroken(flight) ? FlightStatusCode.UNAVAILABLE : flight.status().code()) {
      case UNAVAILABLE, CANCELLED, TIMED_OUT -> {
        Optional<SSLHandshakeException> distrust = Causes.find(flight, SSLHandshakeException.class);
        if (distrust.isPresent()) {
          yield error(
              ErrorCode.UNAVAILABLE,
              "no connection over TLS to "
                  + uri
                  + " ("
                  + distrust.get().getMessage()
                  + "); expected each side's certificate to be signed by a CA in the other's"
                  + " trust store",
              flight);
        }
        String refusal = refusal(flight);
        if (refusal != null) {
          yield error(
              ErrorCode.UNAVAILABLE,
              "nothing answers at "
                  + uri
                  + " ("
                  + refusal
                  + "); expected a Vicinal node that serves Flight there",
              flight);
        }
        yield effect == Effect.WRITE
            ? error(
                ErrorCode.UNKNOWN_OUTCOME,
                "the connection to "
                    + uri
                    + " broke or timed out after a write was sent, so check"
                    + " whether the write took effect, "
                    + detail,
                flight)
            : error(ErrorCode.UNAVAILABLE, "no response from " + uri + ", " + detail, flight);
      }
      case RESOURCE_EXHAUSTED ->
          error(ErrorCode.TOO_LARGE, uri + " refuses a message, " + detail, flight);
      case UNAUTHENTICATED -> error(ErrorCode.UNAUTHENTICATED, detail, flight);
      case UNAUTHORIZED -> error(ErrorCode.FORBIDDEN, detail, flight);
      case UNIMPLEMENTED ->
          error(
              ErrorCode.INVALID_ARGUMENT,
              "what answers at " + uri + " is no Vicinal node, " + detail,
              flight);
      default ->
          // No node has sent this error, and another attempt would meet it again.
          effect == Effect.WRITE
              ? error(ErrorCode.UNKNOWN_OUTCOME, "a write to " + uri + " failed, " + detail, flight)
              : error(ErrorCode.INTERNAL, "a call of " + uri + " failed, " + detail, flight);
    };
  }

  /**
   * Whether the connection or the stream broke under a status that does not say so. Every error of
   * a node has a code, so a status without one is made by gRPC or a proxy: INTERNAL for most resets
   * of a stream, and UNKNOWN for a proxy's own error page, or for a connection that breaks just as
   * a call starts. Only a fault in this process comes with another cause.
   */
  private static boolean isBroken(FlightRuntimeException flight) {
    FlightStatusCode code = flight.status().code();
    if (code == FlightStatusCode.INTERNAL || code == FlightStatusCode.UNKNOWN) {
      return flight.getCause() == null
          || Causes.include(flight, IOException.class)
          || Causes.include(flight, Http2Exception.class);
    }
    return Causes.include(flight, ClosedChannelException.class)
        || (code == FlightStatusCode.RESOURCE_EXHAUSTED
            && String.valueOf(flight.status().description()).contains("ENHANCE_YOUR_CALM"));
  }

  /** Netty tells this only in words, and shows the first bytes of the answer: "HTTP/". */
  private static boolean speaksHttp1(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (message.contains("485454502f") || message.contains("Failed ALPN negotiation")) {
        return true;
      }
    }
    return false;
  }

  /** Why no connection could be made, if that is what went wrong: nothing was sent then. */
  private static @Nullable String refusal(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof UnknownHostException
          || cause instanceof NoRouteToHostException) {
        return cause.getMessage();
      }
    }
    return null;
  }

  /**
   * Without Flight's own exception, which says no more than the message and cannot be serialized:
   * Spark sends the error of a task to its driver.
   */
  private static VicinalException error(ErrorCode code, String message, Throwable cause) {
    return new VicinalException(
        code, message, cause instanceof FlightRuntimeException ? cause.getCause() : cause);
  }
}
