package io.vicinal.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.Devices;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Each reason why no GPU can be used names what is missing. */
final class ObstaclesTest {
  @Test
  void namesTheMissingDriverOrCard() {
    assertThat(Devices.isInstalled()).isTrue();
    assertThatThrownBy(() -> Devices.open(999, OptionalLong.empty()))
        .isInstanceOf(DeviceException.class)
        .hasMessageMatching("(cannot load libcuda.so.1|cuInit failed|there is no GPU 999).*");
  }

  @Test
  void namesACardBeforeAmpere() {
    assertThatThrownBy(() -> new Card(0, "Tesla T4", 75, 1, 1))
        .isInstanceOf(DeviceException.class)
        .hasMessage("Tesla T4 has compute capability 7.5; use a card with 8.0 (Ampere) or later");
  }

  @Test
  void namesABudgetThatHoldsNoWorkspace() {
    assertThatThrownBy(() -> CudaDevice.workspaces(100 << 20))
        .isInstanceOf(DeviceException.class)
        .hasMessageContainingAll("is 100 MiB", "at least");
    assertThat(CudaDevice.workspaces(8L << 30)).isGreaterThanOrEqualTo(16);
  }
}
