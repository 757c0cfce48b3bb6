package io.vicinal.protocol.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of damage to its files.
 *
 * @param damaged its replicas that are damaged or being repaired, and its closed collections
 * @param withdrawn how many of those replicas are out of service, so that their shards cannot spare
 *     another node
 * @param repaired how many replicas it has replaced since its start
 * @param lastPass the last pass that the scrub has completed since then; absent if there is none
 */
public record ScrubResponse(
    List<String> damaged, long withdrawn, long repaired, @Nullable Pass lastPass) {
  /**
   * A pass of the scrub.
   *
   * @param endedAt as ISO 8601 writes it
   * @param replicas how many it has read, the catalog's log among them
   * @param damage what it has found, which may be repaired by now
   * @param unverified what it could not read for other reasons
   * @param differences the shards whose replicas hold different records; absent if there are none
   */
  public record Pass(
      String endedAt,
      long millis,
      int replicas,
      long bytes,
      List<String> damage,
      List<String> unverified,
      @Nullable List<String> differences) {}
}
