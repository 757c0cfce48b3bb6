package io.vicinal.flink.connection;

import java.util.function.Supplier;

/**
 * Runs calls of the network with the connector's own class loader as the thread's. Every use of
 * Netty or of Arrow's memory begins here.
 *
 * <p>A task's thread has the class loader of its job, which Flink closes when the job ends. If the
 * connector lies in Flink's lib/, its classes outlive the job; an Arrow class that had looked for
 * services in that loader would fail for ever.
 */
public final class ConnectorClassLoader {
  // The jar relocates these names together with Netty, so they reach no other Netty of the process.
  static {
    // The flight recorder never forgets a listener, nor the class loaders of those who added it.
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    if (!ClassLoader.getSystemClassLoader().equals(get())) {
      // Flink's cache of generated code holds a SQL job's class loader until metaspace is full.
      // A pool would keep its direct memory for that long, and its finalizers would then keep the
      // classes through the one collection that precedes an OutOfMemoryError.
      System.getProperties().putIfAbsent("io.netty.allocator.type", "unpooled");
      System.getProperties().putIfAbsent("io.netty.allocator.numHeapArenas", "0");
      System.getProperties().putIfAbsent("io.netty.allocator.numDirectArenas", "0");
    }
  }

  private ConnectorClassLoader() {}

  /** What a step returns. */
  public static <T> T call(Supplier<T> step) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(get());
    try {
      return step.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** As {@link #call}, of a step without a result. */
  public static void run(Runnable step) {
    Boolean unused =
        call(() -> {
          step.run();
          return true;
        });
  }

  /** The loader, for threads that the connector starts. */
  public static ClassLoader get() {
    return ConnectorClassLoader.class.getClassLoader();
  }
}
