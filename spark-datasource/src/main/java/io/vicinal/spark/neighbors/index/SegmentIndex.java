package io.vicinal.spark.neighbors.index;

import io.vicinal.spark.directory.SegmentShipment;
import io.vicinal.spark.neighbors.Cell;
import java.util.List;

/**
 * The indexes of segments that tasks fetch.
 *
 * @param path of their directory
 * @param shipments the segments of each part
 */
public record SegmentIndex(String path, List<SegmentShipment> shipments) implements IndexLocation {
  private static final long serialVersionUID = 1L;

  /** Copies the shipments. */
  public SegmentIndex {
    shipments = List.copyOf(shipments);
  }

  @Override
  public int parts() {
    return shipments.size();
  }

  @Override
  public SearchChannel open(Cell cell) {
    return new SegmentChannel(shipments.get(cell.targetPart()).open());
  }

  @Override
  public boolean isIndeterminate() {
    return false;
  }

  @Override
  public String toString() {
    return "segments of " + path + (parts() == 1 ? "" : " in " + parts() + " parts");
  }
}
