package io.vicinal.core.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that a process can allocate. Mapped files are outside of both limits: the operating
 * system takes their pages back when it needs them.
 *
 * @param heap bytes of the Java heap, 1 or more
 * @param direct bytes of direct memory, where Arrow's batches and the logs' buffers are, 1 or more
 */
public record MemoryLimits(long heap, long direct) {
  private static final Logger logger = LoggerFactory.getLogger(MemoryLimits.class);

  /** Classes, compiled code and stacks. */
  private static final long JVM_BYTES = 128L << 20;

  /** Refuses values outside the ranges above. */
  public MemoryLimits {
    if (heap < 1 || direct < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          heap + " bytes of heap and " + direct + " of direct memory; expected 1 or more of each");
    }
  }

  /** The limits of this JVM, as far as its container or machine has the memory. */
  public static MemoryLimits ofProcess() {
    long heap = Runtime.getRuntime().maxMemory();
    try {
      long direct =
          Long.parseLong(
              ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                  .getVMOption("MaxDirectMemorySize")
                  .getValue());
      return new MemoryLimits(heap, direct > 0 ? direct : heap)
          .within(
              ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                  .getTotalMemorySize());
    } catch (RuntimeException | LinkageError e) {
      logger.debug("this JVM does not tell its limits; the memory budget follows the heap", e);
      return new MemoryLimits(heap, heap);
    }
  }

  /**
   * These limits in a container of so many bytes, which kills a process that takes more. The heap
   * comes first, as a JVM fills it sooner or later, but leaves an eighth to direct memory.
   */
  MemoryLimits within(long container) {
    long room = Math.max(container - JVM_BYTES, container / 2);
    long fittingHeap = Math.min(heap, room - Math.min(direct, room / 8));
    return new MemoryLimits(fittingHeap, Math.min(direct, room - fittingHeap));
  }
}
