package io.vicinal.server.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shrinks this JVM through the flags that HotSpot lets a running process change. As flags of the
 * launcher, they would also keep the heap of a busy node tight. The heap is left alone if the user
 * has set one of them, or has chosen another collector than G1. For one thread.
 */
final class HotSpotMemory implements IdleMemory.Host {
  private static final Logger LOG = LoggerFactory.getLogger(HotSpotMemory.class);

  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";
  private static final String INTERVAL = "G1PeriodicGCInterval";
  private static final String SERIAL = "UseSerialGC";

  /** The percentage of the heap that stays free, for the young generation of the next searches. */
  private static final int FREE_PERCENT = 10;

  private static final int INTERVAL_MILLIS = 2000;

  /** A full collection frees the most, but stops the node for a time that grows with its data. */
  private static final long MOST_COMPACTED_BYTES = 512 << 20;

  /** The serial collector shrinks the heap in steps, over so many collections. */
  private static final int SERIAL_STEPS = 4;

  private final MemoryBudget budget;
  private final IdleMemory.Pauses pauses;

  /** The former values of the flags that are changed now, the latest first. */
  private final Deque<VMOption> changed = new ArrayDeque<>();

  HotSpotMemory(MemoryBudget budget, IdleMemory.Pauses pauses) {
    this.pauses = pauses;
    this.budget = budget;
  }

  @Override
  public Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  @Override
  public long heapBytes() {
    return Runtime.getRuntime().totalMemory();
  }

  @Override
  public long dataBytes() {
    return Stream.of(MemoryPart.values()).mapToLong(budget::used).sum();
  }

  @Override
  public void startShrinking() {
    if (Stream.of(MIN_FREE, MAX_FREE, INTERVAL, SERIAL).anyMatch(HotSpotMemory::isSetByUser)) {
      return;
    }
    // Java chooses the serial collector for one processor, or for less than 2 GiB of memory.
    boolean isSerial = isOn(SERIAL);
    if (!isSerial && !isOn("UseG1GC")) {
      return;
    }
    set(MIN_FREE, 0);
    set(MAX_FREE, FREE_PERCENT);
    if (pauses == IdleMemory.Pauses.ALLOWED && dataBytes() <= MOST_COMPACTED_BYTES) {
      for (int step = isSerial ? SERIAL_STEPS : 1; step > 0; step--) {
        ManagementFactory.getMemoryMXBean().gc();
      }
    } else if (!isSerial) {
      // A periodic collection marks concurrently, and then uncommits the free regions.
      set(INTERVAL, INTERVAL_MILLIS);
    }
  }

  @Override
  public void stopShrinking() {
    while (!changed.isEmpty()) {
      VMOption former = changed.pop();
      jvm().setVMOption(former.getName(), former.getValue());
    }
  }

  @Override
  public void trimNativeHeap() {
    try {
      ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      Object result =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(commands, "systemTrimNativeHeap", null, null);
      LOG.debug("the node is idle. {}", result);
    } catch (JMException e) {
      LOG.debug("this JVM cannot trim its native heap", e);
    }
  }

  private void set(String flag, int value) {
    changed.push(jvm().getVMOption(flag));
    jvm().setVMOption(flag, Integer.toString(value));
  }

  private static boolean isOn(String flag) {
    return Boolean.parseBoolean(jvm().getVMOption(flag).getValue());
  }

  private static boolean isSetByUser(String flag) {
    return switch (jvm().getVMOption(flag).getOrigin()) {
      case DEFAULT, ERGONOMIC, MANAGEMENT -> false;
      case VM_CREATION, ENVIRON_VAR, CONFIG_FILE, ATTACH_ON_DEMAND, OTHER -> true;
    };
  }

  private static HotSpotDiagnosticMXBean jvm() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }
}
