package io.vicinal.core.memory;

/**
 * Memory that records need for as long as they are stored, whatever gives way.
 *
 * @param floor bytes of heap that no file can stand in for, such as the checksums of older segments
 * @param requested bytes of heap beyond these, for fields with storage {@code memory}
 * @param wanted bytes of heap that graphs and their vectors would take if there were room. They do
 *     give way, so this refuses no write
 */
public record Demand(long floor, long requested, long wanted) {
  /** That of no records. */
  public static final Demand NONE = new Demand(0, 0);

  /** That of records without a graph in a sealed segment. */
  public Demand(long floor, long requested) {
    this(floor, requested, 0);
  }

  /** Bytes of heap. */
  public long heap() {
    return floor + requested;
  }

  /** That of these and other records. */
  public Demand plus(Demand other) {
    return new Demand(floor + other.floor, requested + other.requested, wanted + other.wanted);
  }

  /** That of these without some of them. */
  public Demand minus(Demand other) {
    return new Demand(floor - other.floor, requested - other.requested, wanted - other.wanted);
  }
}
