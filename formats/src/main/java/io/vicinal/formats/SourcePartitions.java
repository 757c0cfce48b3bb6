package io.vicinal.formats;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/**
 * Tells whether more than one partition, of any topics, has fed a collection. It serves a reader
 * that cannot ask Kafka, and that may have been restarted since it saw the other partition.
 *
 * <p>The collection keeps the highest and the lowest hash of those partitions, since facts only
 * grow. The two are equal as long as there is one partition.
 */
final class SourcePartitions {
  private static final String HIGHEST = "highest hash of a partition";
  private static final String LOWEST = "lowest hash of a partition, from the top";
  private static final long TOP = 1L << 52;

  private record Partition(String topic, int number) {
    long hash() {
      byte[] name = (topic + "/" + number).getBytes(StandardCharsets.UTF_8);
      return 1 + Math.floorMod(UUID.nameUUIDFromBytes(name).getLeastSignificantBits(), TOP - 1);
    }
  }

  private final KeyEvidence evidence;
  private final Set<Partition> noted = new HashSet<>();

  SourcePartitions(KeyEvidence evidence) {
    this.evidence = evidence;
  }

  /** Before a message is written. */
  void note(Message origin) {
    Partition partition = new Partition(origin.topic(), origin.partition());
    if (!noted.contains(partition)) {
      evidence.raise(HIGHEST, partition.hash());
      evidence.raise(LOWEST, TOP - partition.hash());
      noted.add(partition);
    }
  }

  boolean areSeveral() {
    return evidence.count(HIGHEST) > TOP - evidence.count(LOWEST);
  }
}
