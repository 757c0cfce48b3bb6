package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import io.vicinal.core.bulk.SegmentStyle;
import io.vicinal.spark.connection.TableOption;
import java.io.Serializable;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Chooses the style and the size of a job's segments.
 *
 * @param largeBytes from which on a directory is read by range
 * @param segmentBytes of a segment whose build holds no graph in memory
 * @param keptBytes that count beside the rows of the job
 */
public record SegmentSizes(long largeBytes, long segmentBytes, long keptBytes)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** For segments that a node is to take. They are uploaded as soon as a buffer is full. */
  public static final SegmentSizes OF_UPLOADS = new SegmentSizes(Long.MAX_VALUE, 0, 0);

  /** Of a buffer, however short they are: the graph of their segment is on the heap. */
  public static final int MOST_GRAPH_ROWS = 1 << 20;

  private static final int MAX_SEGMENT_MEGABYTES = 1 << 16;

  /** Those that the options of a write to a directory ask for. */
  public static SegmentSizes of(CaseInsensitiveStringMap options) {
    long large =
        TableOption.LARGE_DIRECTORY.findBetween(options, 0, Integer.MAX_VALUE).orElseThrow();
    long segment =
        TableOption.SEGMENT_SIZE.findPositive(options, MAX_SEGMENT_MEGABYTES).orElseThrow();
    return new SegmentSizes(large << 20, segment << 20, 0);
  }

  /** The same for a job that adds to so many bytes. */
  public SegmentSizes beside(long bytes) {
    return new SegmentSizes(largeBytes, segmentBytes, bytes);
  }

  /** The style for a job that writes so many bytes. */
  public SegmentStyle style(CollectionSchema schema, long bytes) {
    boolean asksForLists =
        schema.vectorFields().stream().anyMatch(field -> field.index() == IndexType.IVF);
    return !equals(OF_UPLOADS) && (asksForLists || keptBytes + bytes >= largeBytes)
        ? SegmentStyle.RANGED
        : SegmentStyle.WHOLE;
  }
}
