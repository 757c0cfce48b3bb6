package io.vicinal.core.device;

import java.util.OptionalLong;

/** Opens devices. It is found by {@link java.util.ServiceLoader}. */
public interface DeviceProvider {
  /**
   * Returns a device, which stays open as long as the process runs. Thread-safe.
   *
   * @param ordinal the number of the device among those that the process sees, from 0
   * @param budget the most bytes of the device's memory to take, or empty for half of what is free.
   *     The first call that opens the device decides
   * @throws DeviceException if the device, its driver or a library is missing or too old
   */
  Device open(int ordinal, OptionalLong budget);
}
