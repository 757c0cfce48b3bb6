package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TracingTest {
  private static Context span(String flags) {
    SpanContext ids =
        SpanContext.create(
            "0a".repeat(16), "0b".repeat(8), TraceFlags.fromHex(flags, 0), TraceState.getDefault());
    return Context.root().with(Span.wrap(ids));
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "01"})
  void sendsTheHeaderThatOpenTelemetryWouldSend(String flags) {
    Map<String, String> headers = new HashMap<>();
    W3CTraceContextPropagator.getInstance()
        .inject(span(flags), headers, (carrier, name, value) -> headers.put(name, value));

    assertThat(headers)
        .containsEntry(
            "traceparent", span(flags).wrapSupplier(Tracing::traceparent).get().orElseThrow());
    assertThat(Tracing.traceparent()).isEmpty();
  }

  @Test
  void prefersATraceThatWasGiven() {
    String given = "00-" + "c".repeat(32) + "-" + "d".repeat(16) + "-01";

    assertThat(Tracing.call(given, span("01").wrapSupplier(Tracing::traceparent))).contains(given);
  }
}
