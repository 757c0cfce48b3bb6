package io.vicinal.server.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.vicinal.api.internal.request.TraceContext;

/** Plain lines, which end with the trace of the thread that logs. */
final class TextLines extends PatternLayout {
  TextLines() {
    getInstanceConverterMap().put("trace", TraceSuffix::new);
    setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%trace%n%ex");
  }

  private static final class TraceSuffix extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
      TraceContext trace = TraceContext.current();
      return trace.isTraced() ? ", trace " + trace.traceId() : "";
    }
  }
}
