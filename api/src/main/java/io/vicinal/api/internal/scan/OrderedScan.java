package io.vicinal.api.internal.scan;

import io.vicinal.api.ScanRequest;
import java.util.Arrays;

/**
 * What a page asks of each shard: its first records in an order, from a position on.
 *
 * @param request has a limit, and returns the columns of the order
 * @param order of the records
 * @param from no record has a lesser sort key
 */
@SuppressWarnings("ArrayRecordComponent") // Scans are neither changed nor compared.
public record OrderedScan(ScanRequest request, RecordOrder order, byte[] from) {
  /** The most records. */
  public long limit() {
    return request.limit().orElseThrow();
  }

  /** Whether a sort key is at the position or behind it. */
  public boolean includes(byte[] key) {
    return Arrays.compareUnsigned(key, from) >= 0;
  }
}
