package io.vicinal.spark.join;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.spark.directory.DirectoryScan;
import io.vicinal.spark.directory.SegmentShipment;
import io.vicinal.spark.neighbors.index.SegmentIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The indexes of the segments of a directory, which executors fetch and search.
 *
 * @param isSearchedMuch whether executors fetch all ranges at once, as far as their cache has room
 */
record DirectoryIndex(DirectoryScan scan, boolean isSearchedMuch) implements TargetIndex {
  /** Seconds that it takes to fetch, verify and open a byte of a segment, if all are needed. */
  static final double FETCH_BYTE = 5e-9;

  /**
   * Fetching the lists and candidates of a search takes about so many times as long as searching.
   */
  private static final double FETCH_RANGES = 100;

  @Override
  public CollectionSchema schema() {
    return scan.schema();
  }

  @Override
  public Optional<Filter> filter() {
    return scan.filter();
  }

  @Override
  public CaseInsensitiveStringMap options() {
    return scan.options();
  }

  @Override
  public List<JoinStrategy> strategies(SQLConf session) {
    return bytes() <= NearestSettings.broadcastBytes(session)
        ? List.of(JoinStrategy.SEGMENTS, JoinStrategy.PARTITIONED_SEGMENTS)
        : List.of(JoinStrategy.PARTITIONED_SEGMENTS, JoinStrategy.SEGMENTS);
  }

  @Override
  public int graphs() {
    return scan.segments().size();
  }

  @Override
  public double cost(double searchSeconds) {
    long ranged =
        scan.segments().stream()
            .filter(ShippedSegment::searchedByRange)
            .mapToLong(ShippedSegment::bytes)
            .sum();
    return searchSeconds
        + (bytes() - ranged) * FETCH_BYTE
        + Math.min(ranged * FETCH_BYTE, FETCH_RANGES * searchSeconds);
  }

  /** The same for searches of so many seconds, whose ranges may cost more than whole files. */
  DirectoryIndex searchedFor(double searchSeconds) {
    return new DirectoryIndex(scan, bytes() * FETCH_BYTE < FETCH_RANGES * searchSeconds);
  }

  /** By partition there is a part for each task; queries are divided where segments are too few. */
  @Override
  public Placement place(JoinStrategy strategy, int tasks) {
    int parts = strategy.isPartitioned() ? Math.max(1, Math.min(tasks, graphs())) : 1;
    List<SegmentShipment> shipments =
        divided(parts).stream()
            .map(isSearchedMuch ? scan::prefetchedShipment : scan::shipment)
            .toList();
    return new Placement(
        new SegmentIndex(scan.path(), shipments), Optional.of((tasks + parts - 1) / parts));
  }

  /** Parts of about as many rows: the largest segment first, each to the part with the fewest. */
  private List<List<ShippedSegment>> divided(int parts) {
    List<List<ShippedSegment>> divided =
        Stream.<List<ShippedSegment>>generate(ArrayList::new).limit(parts).toList();
    Comparator<List<ShippedSegment>> byRows =
        Comparator.comparingLong(part -> part.stream().mapToLong(ShippedSegment::rows).sum());
    scan.segments().stream()
        .sorted(Comparator.comparingLong(ShippedSegment::rows).reversed())
        .forEachOrdered(segment -> Collections.min(divided, byRows).add(segment));
    return divided;
  }

  private long bytes() {
    return scan.segments().stream().mapToLong(ShippedSegment::bytes).sum();
  }
}
