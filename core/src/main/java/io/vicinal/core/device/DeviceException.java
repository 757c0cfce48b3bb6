package io.vicinal.core.device;

import org.jspecify.annotations.Nullable;

/** Says why a device cannot do its work, and what would help. The CPU can take that work over. */
public final class DeviceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DeviceException(String obstacle) {
    this(obstacle, null);
  }

  public DeviceException(String obstacle, @Nullable Throwable cause) {
    super(obstacle, cause);
  }
}
