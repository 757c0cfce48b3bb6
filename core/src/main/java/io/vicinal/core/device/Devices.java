package io.vicinal.core.device;

import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the devices of this process through the thread's context class loader. Thread-safe. */
public final class Devices {
  private static final Logger LOG = LoggerFactory.getLogger(Devices.class);
  private static final String SERVICE = "META-INF/services/" + DeviceProvider.class.getName();

  private static final Set<String> reported = ConcurrentHashMap.newKeySet();

  private Devices() {}

  /** Whether a provider is on the class path. This loads none of its classes. */
  public static boolean isInstalled() {
    return Thread.currentThread().getContextClassLoader().getResource(SERVICE) != null;
  }

  /** Opens a device as {@link DeviceProvider#open} does, with the provider on the class path. */
  public static Device open(int ordinal, OptionalLong budget) {
    try {
      return ServiceLoader.load(DeviceProvider.class)
          .findFirst()
          .orElseThrow(() -> new DeviceException("vicinal-gpu is not on the class path; add it"))
          .open(ordinal, budget);
    } catch (UnsupportedClassVersionError e) {
      throw new DeviceException(
          "this process runs on Java %d; vicinal-gpu needs Java 25"
              .formatted(Runtime.version().feature()),
          e);
    }
  }

  /** Logs that the CPU takes over, once for each reason. */
  public static void reportFallback(DeviceException failure) {
    if (reported.add(String.valueOf(failure.getMessage()))) {
      LOG.warn("comparing vectors on the CPU instead of a GPU: {}", failure.getMessage());
    }
  }
}
