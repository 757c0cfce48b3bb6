package io.vicinal.gpu;

import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.DeviceSpeed;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Describes a GPU as its driver does.
 *
 * @param handle the driver's
 * @param capability as in 90 for compute capability 9.0
 * @param cycles of all multiprocessors in a second
 * @param bandwidth of its memory, in bytes a second
 */
record Card(int handle, String name, int capability, double cycles, double bandwidth) {
  private static final int AMPERE = 80;
  private static final int CUDA_13 = 13_000;

  // The driver's numbers of attributes.
  private static final int CLOCK_KILOHERTZ = 13;
  private static final int MULTIPROCESSORS = 16;
  private static final int MEMORY_KILOHERTZ = 36;
  private static final int MEMORY_BUS_BITS = 37;
  private static final int MAJOR = 75;
  private static final int MINOR = 76;

  private static final double CALL_SECONDS = 3e-4;

  /** The share of its peak rates that an H200 keeps up in a join. */
  private static final double SUSTAINED = 0.65;

  Card {
    if (capability < AMPERE) {
      throw new DeviceException(
          "%s has compute capability %d.%d; use a card with 8.0 (Ampere) or later"
              .formatted(name, capability / 10, capability % 10));
    }
  }

  /** Asks the driver for a card by its number. */
  static Card find(Driver driver, int ordinal) {
    driver.init.call(0);
    long version = driver.version.result();
    if (version < CUDA_13) {
      throw new DeviceException(
          "NVIDIA's driver supports only CUDA %d; install release 580 or later, for CUDA 13"
              .formatted(version / 1000));
    }
    long count = driver.deviceCount.result();
    if (ordinal >= count) {
      throw new DeviceException(
          "there is no GPU %d, for this process sees %d; check CUDA_VISIBLE_DEVICES"
              .formatted(ordinal, count));
    }
    int handle = (int) driver.device.result(ordinal);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocate(256);
      driver.deviceName.call(name, (int) name.byteSize(), handle);
      NativeLibrary.Function attribute = driver.attribute;
      // The memory moves data twice in a cycle.
      double transfers = 2e3 * attribute.result(MEMORY_KILOHERTZ, handle);
      return new Card(
          handle,
          name.getString(0),
          (int) (10 * attribute.result(MAJOR, handle) + attribute.result(MINOR, handle)),
          1e3
              * attribute.result(CLOCK_KILOHERTZ, handle)
              * attribute.result(MULTIPROCESSORS, handle),
          transfers * attribute.result(MEMORY_BUS_BITS, handle) / Byte.SIZE);
    }
  }

  /** Estimates the speed from the rates of the card, so that a plan does not depend on a trial. */
  DeviceSpeed speed() {
    // Multiplications in a cycle of a multiprocessor: the cards for data centers have more.
    int components =
        switch (capability) {
          case 80 -> 1024;
          case 90, 100, 103 -> 2048;
          default -> 256;
        };
    return new DeviceSpeed(
        CALL_SECONDS, Short.BYTES / (SUSTAINED * bandwidth), 1 / (SUSTAINED * cycles * components));
  }
}
