package io.vicinal.api.internal.request;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What identifies a request in logs: the W3C trace that it belongs to, and its id on this node.
 * Immutable.
 *
 * <p>It is bound to the thread that works for the request. Code that continues on another thread
 * takes it along. Vicinal records no spans, so it passes the caller's span on as the parent.
 */
public final class TraceContext {
  /** The header of HTTP and gRPC. */
  public static final String HEADER = "traceparent";

  /** Of work that nobody asked for. */
  public static final TraceContext NONE = new TraceContext("", "", "", "");

  /** Versions after 00 may append fields. */
  private static final Pattern TRACEPARENT =
      Pattern.compile(
          "(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})"
              + "-([0-9a-f]{2})(-.*)?");

  private static final ThreadLocal<TraceContext> BOUND = new ThreadLocal<>();

  private final String traceId;
  private final String spanId;
  private final String flags;
  private final String requestId;

  private TraceContext(String traceId, String spanId, String flags, String requestId) {
    this.traceId = traceId;
    this.spanId = spanId;
    this.flags = flags;
    this.requestId = requestId;
  }

  /** The trace in a header; {@link #NONE} if it is missing or invalid, as the standard asks. */
  public static TraceContext parse(@Nullable String traceparent) {
    if (traceparent == null) {
      return NONE;
    }
    Matcher parts = TRACEPARENT.matcher(traceparent.strip());
    if (!parts.matches() || (parts.group(1).equals("00") && parts.group(5) != null)) {
      return NONE;
    }
    return new TraceContext(parts.group(2), parts.group(3), parts.group(4), "");
  }

  /** That of the request that this thread works for. */
  public static TraceContext current() {
    TraceContext bound = BOUND.get();
    return bound == null ? NONE : bound;
  }

  /** The same trace, in a request of a client. */
  public TraceContext withRequestId(String id) {
    return new TraceContext(traceId, spanId, flags, id);
  }

  /** Whether there is a trace. */
  public boolean isTraced() {
    return !traceId.isEmpty();
  }

  /** Whether there is a trace, and the caller records it. */
  public boolean isSampled() {
    return isTraced() && (Integer.parseInt(flags, 16) & 1) != 0;
  }

  /** 32 hexadecimal digits; empty without a trace. */
  public String traceId() {
    return traceId;
  }

  /** The caller's span, as 16 hexadecimal digits; empty without a trace. */
  public String spanId() {
    return spanId;
  }

  /** Empty except on the node that the client called. */
  public String requestId() {
    return requestId;
  }

  /** The header to send on, if there is a trace. */
  public Optional<String> traceparent() {
    return isTraced()
        ? Optional.of(String.join("-", "00", traceId, spanId, flags))
        : Optional.empty();
  }

  /** Does some work with this as the {@link #current} context. */
  public <T> T call(Supplier<T> work) {
    TraceContext outer = BOUND.get();
    BOUND.set(this);
    try {
      return work.get();
    } finally {
      BOUND.set(outer);
    }
  }

  /** As {@link #call}. */
  public void run(Runnable work) {
    call(() -> {
      work.run();
      return true;
    });
  }
}
