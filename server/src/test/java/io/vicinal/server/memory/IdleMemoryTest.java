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
    new IdleMemory(host, within -> within.toSeconds() > 20).step();
    assertThat(host.calls).isEmpty();

    new IdleMemory(host, within -> within.toSeconds() > 35).step();
    assertThat(host.calls).containsExactly("start");
  }

  @Test
  void shrinksWhenDataWasFreedWithoutWork() {
    host.dataBytes = 2 * IdleMemory.LEAST_BYTES;
    shrinkOnce();

    host.dataBytes -= IdleMemory.LEAST_BYTES - 1;
    memory.step();
    assertThat(host.calls).isEmpty();

    host.dataBytes--;
    for (int period = 0; period < 4; period++) {
      memory.step();
    }

    assertThat(host.calls).containsExactly("start", "stop", "trim");
  }

  @Test
  void keepsWhatTheCollectorTakesBackWhileNobodyUsesTheNode() {
    shrinkOnce();

    busyPeriod(); // The collector marks a heap that is nearly full, and then grows the heap.
    host.heapBytes *= IdleMemory.REGROWTH;
    memory.step();
    assertThat(host.calls).isEmpty();

    host.heapBytes++;
    memory.step();
    assertThat(host.calls).containsExactly("start");
  }

  @Test
  void shrinksAgainAfterLightRequestsHaveGrownTheHeap() {
    shrinkOnce();

    hasRequests = true;
    host.heapBytes += IdleMemory.LEAST_BYTES - 1;
    memory.step();
    hasRequests = false;
    memory.step();
    assertThat(host.calls).isEmpty();

    host.heapBytes++;
    memory.step();

    assertThat(host.calls).containsExactly("start");
  }

  @Test
  void shrinksAgainAfterWorkAsAReplica() {
    shrinkOnce();

    host.dataBytes++;
    busyPeriod();
    memory.step();

    assertThat(host.calls).containsExactly("start");
  }

  private void shrinkOnce() {
    busyPeriod();
    memory.step();
    memory.step();
    assertThat(host.calls).containsExactly("start", "stop", "trim");
    host.calls.clear();
  }

  private void busyPeriod() {
    host.cpuTime = host.cpuTime.plus(IdleMemory.BUSY.multipliedBy(2));
    memory.step();
  }

  private static final class FakeHost implements IdleMemory.Host {
    final List<String> calls = new ArrayList<>();
    Duration cpuTime = Duration.ZERO;
    long heapBytes = 3 * IdleMemory.LEAST_BYTES;
    long dataBytes;

    @Override
    public Duration cpuTime() {
      return cpuTime;
    }

    @Override
    public long heapBytes() {
      return heapBytes;
    }

    @Override
    public long dataBytes() {
      return dataBytes;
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
