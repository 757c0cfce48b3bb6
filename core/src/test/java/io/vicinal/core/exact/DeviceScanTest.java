package io.vicinal.core.exact;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.SimulatedDevice;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeviceScanTest extends DeviceContract {
  private final SimulatedDevice device = new SimulatedDevice();

  @Override
  protected Device device() {
    return device;
  }

  /** The first run has two batches in each of several rounds, and a second run follows. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void finishesOnTheCpuWhereverTheDeviceIsLost(int selections) {
    device.lostAfter(selections);

    Wish wish = new Wish(10, Float.POSITIVE_INFINITY, row -> row % 40 == 0);
    check(Metric.EUCLIDEAN, Shape.GAUSSIAN, 16, 7000, wish);

    assertThat(account.failures).hasSize(1);
    assertThat(device.selections()).isEqualTo(selections + 1);
    assertThat(device.borrowed()).isZero();
  }
}
