package io.vicinal.core.device;

import java.io.Serializable;

/**
 * Estimates the seconds of a device.
 *
 * @param callSeconds of the smallest comparison
 * @param pairSeconds of storing the product of one pair, and looking at it
 * @param componentSeconds of multiplying one component of one pair
 */
public record DeviceSpeed(double callSeconds, double pairSeconds, double componentSeconds)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Of comparing so many pairs in large blocks. */
  public double seconds(double pairs, int dimension) {
    return pairs * (pairSeconds + componentSeconds * dimension);
  }
}
