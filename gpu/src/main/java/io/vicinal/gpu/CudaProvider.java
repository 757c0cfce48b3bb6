package io.vicinal.gpu;

import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceProvider;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** Opens NVIDIA's GPUs, each once in a process. After a failure, the next call tries again. */
public final class CudaProvider implements DeviceProvider {
  private static final Map<Integer, Device> opened = new ConcurrentHashMap<>();

  /** For {@link java.util.ServiceLoader}. */
  public CudaProvider() {}

  @Override
  public Device open(int ordinal, OptionalLong budget) {
    return opened.computeIfAbsent(ordinal, _ -> CudaDevice.open(ordinal, budget));
  }
}
