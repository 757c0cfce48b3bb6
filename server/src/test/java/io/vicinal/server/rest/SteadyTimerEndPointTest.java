package io.vicinal.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.eclipse.jetty.util.thread.Scheduler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyTimerEndPointTest {
  private final List<Long> delays = new ArrayList<>();
  private final Deque<Runnable> checks = new ArrayDeque<>();
  private final Scheduler scheduler =
      new ScheduledExecutorScheduler() {
        @Override
        public Task schedule(Runnable check, long delay, TimeUnit unit) {
          delays.add(unit.toMillis(delay));
          checks.add(check);
          return () -> checks.remove(check);
        }
      };

  @ParameterizedTest
  @ValueSource(longs = {0, 620_000})
  @SuppressWarnings("NullAway") // Nothing is read or written, so it needs no selector.
  void requestsLeaveTheTimerAloneAndOnlyAShorterTimeoutMovesIt(long between) throws IOException {
    try (SocketChannel channel = SocketChannel.open()) {
      SteadyTimerEndPoint connection = new SteadyTimerEndPoint(channel, null, null, scheduler);
      for (int request = 0; request < 3; request++) {
        connection.setIdleTimeout(between);
        connection.setIdleTimeout(SteadyTimerEndPoint.REQUEST_TIMEOUT_MILLIS);
      }
      connection.setIdleTimeout(between);
      checks.remove().run();

      assertThat(connection.getIdleTimeout()).isEqualTo(between);
      assertThat(delays).containsExactly(30_000L, 30_000L);

      connection.setIdleTimeout(20_000);
      assertThat(delays.get(2)).isLessThanOrEqualTo(20_000);
    }
  }
}
