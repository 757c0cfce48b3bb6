package io.vicinal.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When an idle node gives memory back. */
class IdleMemoryTest {
  private final FakeHost host = new FakeHost();
  private boolean hasRequests;
  private final IdleMemory memory = new IdleMemory(host, within -> hasRequests);

  @Test
  void shrinksOnceAfterItsWorkHasEnded() {
    busyPeriod();
    busyPeriod();
    assertThat(host.calls).isEmpty();

    memory.step();
    busyPeriod(); // The collector works.
    memory.step();
    memory.step();

    assertThat(host.calls).containsExactly("start", "stop", "trim");
  }

  @Test
  void waitsWhileRequestsComeAndTriesAgainIfTheyInterruptIt() {
    busyPeriod();
    hasRequests = true;
    memory.step();
    assertThat(host.calls).isEmpty();

    hasRequests = false;
    memory.step();
    hasRequests = true;
    busyPeriod();
    hasRequests = false;
    memory.step();

    assertThat(host.calls).containsExactly("start", "stop", "start");
  }

  @Test
  void keepsItsHeapThroughAShortPauseBetweenSearches() {
    host.spareBytes = IdleMemory.LEAST_BYTES;

    new IdleMemory(host, within -> within.toSeconds() > 20).step();
    assertThat(host.calls).isEmpty();

    new IdleMemory(host, within -> within.toSeconds() > 35).step();
    assertThat(host.calls).containsExactly("start");
  }

  @Test
  void shrinksWhenDataWasFreedWithoutWork() {
    host.spareBytes = IdleMemory.LEAST_BYTES - 1;
    memory.step();
    assertThat(host.calls).isEmpty();

    host.spareBytes++;
    for (int period = 0; period < 4; period++) {
      memory.step();
    }

    assertThat(host.calls).containsExactly("start", "stop", "trim");
  }

  private void busyPeriod() {
    host.cpuTime = host.cpuTime.plus(IdleMemory.BUSY.multipliedBy(2));
    memory.step();
  }

  private static final class FakeHost implements IdleMemory.Host {
    final List<String> calls = new ArrayList<>();
    Duration cpuTime = Duration.ZERO;
    long spareBytes;

    @Override
    public Duration cpuTime() {
      return cpuTime;
    }

    @Override
    public long spareBytes() {
      return spareBytes;
    }

    @Override
    public void startShrinking() {
      calls.add("start");
    }

    @Override
    public void stopShrinking() {
      calls.add("stop");
    }

    @Override
    public void trimNativeHeap() {
      calls.add("trim");
    }
  }
}
