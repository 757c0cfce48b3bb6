package io.vicinal.core.memory;

/**
 * Memory that records need for as long as they are stored, whatever gives way.
 *
 * @param floor bytes of heap that no file can stand in for, such as the checksums of older segments
 * @param requested bytes of heap beyond these, for fields with storage {@code memory}
 */
public record Demand(long floor, long requested) {
  /** That of no records. */
  public static final Demand NONE = new Demand(0, 0);

  /** Bytes of heap. */
  public long heap() {
    return floor + requested;
  }

  /** That of these and other records. */
  public Demand plus(Demand other) {
    return new Demand(floor + other.floor, requested + other.requested);
  }

  /** That of these without some of them. */
  public Demand minus(Demand other) {
    return new Demand(floor - other.floor, requested - other.requested);
  }
}
