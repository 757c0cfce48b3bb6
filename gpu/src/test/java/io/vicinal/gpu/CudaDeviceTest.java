package io.vicinal.gpu;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.core.device.Device;
import io.vicinal.core.device.Devices;
import io.vicinal.core.exact.DeviceContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeAll;

/**
 * Runs the contract on the machine's first GPU. With a GPU, a failure to open it fails the test.
 */
final class CudaDeviceTest extends DeviceContract {
  static boolean hasGpu() {
    return Files.exists(Path.of("/dev/nvidiactl"));
  }

  @BeforeAll
  static void needsAGpu() {
    assumeTrue(hasGpu(), "this machine has no NVIDIA GPU");
  }

  @Override
  protected Device device() {
    return Devices.open(0, OptionalLong.empty());
  }

  /** Smaller comparisons stay on the CPU. */
  @Override
  protected int scale() {
    return 6;
  }
}
