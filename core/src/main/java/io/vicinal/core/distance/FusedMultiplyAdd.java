package io.vicinal.core.distance;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds a product to a sum without rounding the product, as the vector kernels do. */
final class FusedMultiplyAdd {
  private static final Logger logger = LoggerFactory.getLogger(FusedMultiplyAdd.class);

  /** Without the processor's instruction, {@link Math#fma} computes with {@code BigDecimal}. */
  private static final boolean HAS_INSTRUCTION = hasInstruction();

  private FusedMultiplyAdd() {}

  /** Returns {@code a * b + sum}. */
  static float of(float a, float b, float sum) {
    return HAS_INSTRUCTION ? Math.fma(a, b, sum) : (float) ((double) a * b + sum);
  }

  private static boolean hasInstruction() {
    try {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return jvm != null && Boolean.parseBoolean(jvm.getVMOption("UseFMA").getValue());
    } catch (RuntimeException | LinkageError e) {
      logger.debug("this JVM does not tell whether it has FMA; products are fused in float64", e);
      return false;
    }
  }
}
