package io.vicinal.client;

import java.lang.reflect.Method;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the current span of the application's OpenTelemetry. It uses reflection, so that neither
 * the client nor the shaded connectors depend on a release of that library.
 */
final class OpenTelemetrySpans {
  private static final Logger LOG = LoggerFactory.getLogger(OpenTelemetrySpans.class);
  private static final String PACKAGE = "io.opentelemetry.api.trace.";
  private static final Optional<OpenTelemetrySpans> INSTALLED = find();

  private final Method currentSpan = method("Span", "current");
  private final Method spanContext = method("Span", "getSpanContext");
  private final Method isValid = method("SpanContext", "isValid");
  private final Method traceId = method("SpanContext", "getTraceId");
  private final Method spanId = method("SpanContext", "getSpanId");
  private final Method isSampled = method("SpanContext", "isSampled");

  private OpenTelemetrySpans() throws ReflectiveOperationException {}

  static Optional<String> currentTraceparent() {
    return INSTALLED.flatMap(OpenTelemetrySpans::traceparent);
  }

  private static Optional<OpenTelemetrySpans> find() {
    try {
      return Optional.of(new OpenTelemetrySpans());
    } catch (ReflectiveOperationException | LinkageError e) {
      LOG.debug("calls carry no spans of OpenTelemetry: {}", e.toString());
      return Optional.empty();
    }
  }

  private static Method method(String type, String name) throws ReflectiveOperationException {
    return Class.forName(PACKAGE + type).getMethod(name);
  }

  private Optional<String> traceparent() {
    try {
      Object span = spanContext.invoke(currentSpan.invoke(null));
      if (!(boolean) isValid.invoke(span)) {
        return Optional.empty();
      }
      String flags = (boolean) isSampled.invoke(span) ? "01" : "00";
      return Optional.of("00-" + traceId.invoke(span) + "-" + spanId.invoke(span) + "-" + flags);
    } catch (ReflectiveOperationException e) {
      LOG.warn("OpenTelemetry failed, and a call goes without its trace", e);
      return Optional.empty();
    }
  }
}
