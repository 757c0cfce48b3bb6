package io.vicinal.core.device;

/**
 * Multiplies blocks of vectors in float16, and selects the best rows of each query. Thread-safe:
 * threads share the device by borrowing its workspaces.
 */
public interface Device {
  /** The name of the card, for plans and logs. */
  String name();

  /** What the device's work costs. */
  DeviceSpeed speed();

  /** The most rows of so many components that a workspace holds. */
  int rowRoom(int width);

  /**
   * Lends the calling thread a workspace without rows, and waits while the budget allows no other.
   *
   * @param width the components of each vector, a multiple of 16 up to {@link Workspace#MOST_WIDTH}
   * @throws DeviceException if the device is lost, or has no memory for a single workspace
   */
  Workspace borrow(int width);
}
