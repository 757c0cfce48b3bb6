package io.vicinal.spark.write;

import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.spark.connection.TableOption;
import java.io.Serializable;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Chooses the layout and the size of a job's segments.
 *
 * @param largeBytes of a job, from which on its segments are read by range
 * @param segmentBytes of a segment whose build holds no graph in memory
 * @param isChosen whether {@code largeBytes} is more than a default
 */
public record SegmentSizes(long largeBytes, long segmentBytes, boolean isChosen)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Of a buffer, however short they are: the graph of their segment is on the heap. */
  public static final int MOST_GRAPH_ROWS = 1 << 20;

  private static final int MAX_SEGMENT_MEGABYTES = 1 << 16;

  /** Those that the options of a write to a directory ask for. */
  public static SegmentSizes of(CaseInsensitiveStringMap options) {
    long large =
        TableOption.LARGE_DIRECTORY.findBetween(options, 0, Integer.MAX_VALUE).orElseThrow();
    long segment =
        TableOption.SEGMENT_SIZE.findPositive(options, MAX_SEGMENT_MEGABYTES).orElseThrow();
    return new SegmentSizes(
        large << 20,
        segment << 20,
        options.keySet().stream().anyMatch(TableOption.LARGE_DIRECTORY::isNamed));
  }

  /** The same for a job that adds to so many bytes. */
  public SegmentSizes beside(long bytes) {
    return new SegmentSizes(largeBytes - bytes, segmentBytes, isChosen);
  }

  /** The same for a job whose layout does not depend on its size. */
  public SegmentSizes always(SegmentLayout layout) {
    return new SegmentSizes(
        layout == SegmentLayout.RANGED ? 0 : Long.MAX_VALUE, segmentBytes, true);
  }

  /** The layout for a job that writes so many bytes. */
  public SegmentLayout layout(long bytes) {
    return bytes >= largeBytes ? SegmentLayout.RANGED : SegmentLayout.WHOLE;
  }
}
