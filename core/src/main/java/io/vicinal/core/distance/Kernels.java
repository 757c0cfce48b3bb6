package io.vicinal.core.distance;

import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the kernels of this virtual machine, once, and logs which they are and why. */
public final class Kernels {
  private static final Logger LOG = LoggerFactory.getLogger(Kernels.class);

  private static final AtomicBoolean warm = new AtomicBoolean();

  private Kernels() {}

  /** The fastest kernels that run here. Thread-safe; the same object every time. */
  public static DistanceKernels best() {
    return Chosen.KERNELS;
  }

  /** The kernels in plain Java, which run everywhere. */
  public static DistanceKernels scalar() {
    return ScalarKernels.INSTANCE;
  }

  /**
   * Has the kernels compiled, in two seconds or three, so that the first searches need not wait for
   * that; once in a virtual machine. Returns early when the thread is interrupted.
   */
  public static void warmUp() {
    if (!best().equals(scalar()) && !warm.getAndSet(true)) {
      warm.set(KernelWarmUp.run(best()));
    }
  }

  private static DistanceKernels choose() {
    ClassLoader loader = Kernels.class.getClassLoader();
    Optional<KernelProvider> provider =
        ServiceLoader.load(KernelProvider.class, loader).findFirst();
    if (provider.isPresent()) {
      return choose(provider.get());
    }
    LOG.warn(
        "distance kernels: scalar, many times slower: vicinal-simd is not on the class path; add"
            + " it, and start Java with --add-modules jdk.incubator.vector");
    return ScalarKernels.INSTANCE;
  }

  private static DistanceKernels choose(KernelProvider provider) {
    Optional<String> obstacle = provider.obstacle();
    if (obstacle.isPresent()) {
      LOG.warn("distance kernels: scalar, many times slower: {}", obstacle.get());
      return ScalarKernels.INSTANCE;
    }
    DistanceKernels kernels = provider.kernels();
    LOG.info("distance kernels: {}", kernels.name());
    return kernels;
  }

  /** Initialised on first use, by one thread, as the language guarantees. */
  private static final class Chosen {
    static final DistanceKernels KERNELS = choose();
  }
}
