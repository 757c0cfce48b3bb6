package io.vicinal.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.internal.request.TraceContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceContextTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String SPAN = "00f067aa0ba902b7";
  private static final String IDS = "-" + TRACE + "-" + SPAN + "-";

  @ParameterizedTest
  @ValueSource(strings = {"00" + IDS + "03", " 00" + IDS + "03\t", "cc" + IDS + "03-more"})
  void readsThisVersionAndLaterOnes(String header) {
    TraceContext trace = TraceContext.parse(header);

    assertThat(trace.traceId()).isEqualTo(TRACE);
    assertThat(trace.spanId()).isEqualTo(SPAN);
    assertThat(trace.isSampled()).isTrue();
    assertThat(trace.traceparent()).contains("00" + IDS + "03");
    assertThat(TraceContext.parse(header.replace("-03", "-02")).isSampled()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ff" + IDS + "01",
        "00" + IDS + "01-more",
        "cc" + IDS + "01.more",
        "00" + IDS + "1",
        "00" + IDS + "0A",
        "00" + IDS + "01\nmore",
        "00-00000000000000000000000000000000-" + SPAN + "-01",
        "00-" + TRACE + "-0000000000000000-01"
      })
  void ignoresInvalidHeaders(String header) {
    assertThat(TraceContext.parse(header).traceparent()).isEmpty();
  }

  @Test
  void leavesNothingOnTheThreadAfterAFailure() {
    TraceContext trace = TraceContext.parse("00" + IDS + "01");
    Runnable failing =
        () -> {
          throw new IllegalStateException(TraceContext.current().traceId());
        };

    assertThatThrownBy(() -> trace.run(failing)).hasMessage(TRACE);
    assertThat(TraceContext.current()).isSameAs(TraceContext.NONE);
  }
}
