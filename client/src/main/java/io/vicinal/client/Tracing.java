package io.vicinal.client;

import io.vicinal.api.Printable;
import io.vicinal.api.internal.request.TraceContext;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts calls into a W3C trace, whose id then appears in the logs of the nodes.
 *
 * <p>An application with OpenTelemetry does not need this class: calls carry its current span.
 */
public final class Tracing {
  private static final Logger LOG = LoggerFactory.getLogger(Tracing.class);

  private Tracing() {}

  /**
   * Does some work. The calls and streams that it begins on this thread belong to a trace.
   *
   * @param traceparent the value of that header; null changes nothing. Nor does a malformed one,
   *     which is logged: it may come from the application's own callers
   */
  public static <T> T call(@Nullable String traceparent, Supplier<T> work) {
    return context(traceparent).call(work);
  }

  /** As {@link #call}. */
  public static void run(@Nullable String traceparent, Runnable work) {
    context(traceparent).run(work);
  }

  /** The header for a call that this thread begins. */
  static Optional<String> traceparent() {
    return TraceContext.current().traceparent().or(OpenTelemetrySpans::currentTraceparent);
  }

  private static TraceContext context(@Nullable String traceparent) {
    TraceContext trace = TraceContext.parse(traceparent);
    if (trace.isTraced()) {
      return trace;
    }
    if (traceparent != null) {
      LOG.warn(
          "ignoring the traceparent '{}'; expected 00-TRACE-SPAN-FLAGS in lower-case hexadecimal",
          Printable.of(traceparent));
    }
    return TraceContext.current();
  }
}
