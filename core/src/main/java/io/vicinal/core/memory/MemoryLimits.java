package io.vicinal.core.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.lang.management.ManagementFactory;
import java.util.Optional;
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

  /** The same of a busy node, with its network buffers and the built-in model. */
  private static final long NODE_BYTES = 384L << 20;

  /** The container's limit in bytes, which the launcher passes unless the user sizes the heap. */
  private static final String LIMIT_PROPERTY = "vicinal.memory.limit";

  /** Refuses values outside the ranges above. */
  public MemoryLimits {
    if (heap < 1 || direct < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          heap + " bytes of heap and " + direct + " of direct memory; expected 1 or more of each");
    }
  }

  /** The memory limit for which the launcher has sized this node, if it has. */
  public static Optional<Long> launcherLimit() {
    return Optional.ofNullable(Long.getLong(LIMIT_PROPERTY));
  }

  /** The limits of this JVM, as far as its container or machine has the memory. */
  public static MemoryLimits ofProcess() {
    return ofProcess(0);
  }

  /** The same for a node whose local embedding models take so many bytes of native memory. */
  public static MemoryLimits ofProcess(long modelBytes) {
    long heap = Runtime.getRuntime().maxMemory();
    try {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      long direct = Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
      long machine =
          ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
      long container = Math.min(machine, launcherLimit().orElse(machine));
      MemoryLimits limits = new MemoryLimits(heap, direct > 0 ? direct : heap).within(container);
      return direct > 0 || launcherLimit().isEmpty()
          ? limits
          : limits.withMargin(container, modelBytes);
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

  /**
   * These limits with so little direct memory that a node stays below 85 % of its container. The
   * collector's tables take a sixteenth of the heap. {@code memory_flags} in {@code
   * bin/toolchain.sh} chooses a heap that leaves direct memory an eighth of the container. Models
   * never take that eighth, which requests and logs need; if they do not fit beside it, this warns.
   */
  MemoryLimits withMargin(long container, long modelBytes) {
    long left = container * 85 / 100 - NODE_BYTES - heap - heap / 16;
    long fittingDirect = Math.min(direct, Math.max(left - modelBytes, container / 8));
    long modelRoom = Math.max(0, left - fittingDirect);
    if (modelBytes > modelRoom) {
      logger.warn(
          "the models in embedding.models take about {} MiB, but the memory limit of {} MiB leaves"
              + " them {} MiB, so the node may be killed for lack of memory; raise the limit,"
              + " remove models, or set -Xmx and -XX:MaxDirectMemorySize to leave them room",
          modelBytes >> 20,
          container >> 20,
          modelRoom >> 20);
    }
    return new MemoryLimits(heap, fittingDirect);
  }
}
