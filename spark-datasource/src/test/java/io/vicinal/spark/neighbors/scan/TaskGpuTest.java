package io.vicinal.spark.neighbors.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.device.DeviceException;
import org.apache.spark.resource.ResourceInformation;
import org.junit.jupiter.api.Test;

final class TaskGpuTest {
  private static ResourceInformation gpus(String... addresses) {
    return new ResourceInformation("gpu", addresses);
  }

  @Test
  void takesTheFirstGpuThatSparkAssigns() {
    assertThat(TaskGpu.assigned(gpus("3", "5"))).isEqualTo(3);
  }

  @Test
  void takesNoGpuThatSparkHasNotAssigned() {
    assertThatThrownBy(() -> TaskGpu.assigned(null))
        .isInstanceOf(DeviceException.class)
        .hasMessageContaining("spark.task.resource.gpu.amount");
    assertThatThrownBy(() -> TaskGpu.assigned(gpus("GPU-8932f937")))
        .isInstanceOf(DeviceException.class)
        .hasMessageContainingAll("'GPU-8932f937'", "by their numbers");
  }
}
