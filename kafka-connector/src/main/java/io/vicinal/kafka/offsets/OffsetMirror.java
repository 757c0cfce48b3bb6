package io.vicinal.kafka.offsets;

import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks the offsets that readers copy to their consumer group, and warns of others' changes. */
public final class OffsetMirror {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetMirror.class);

  /** Kafka's tools drop the metadata when they reset an offset. */
  private static final String METADATA = "vicinal";

  private OffsetMirror() {}

  /** What to commit to the group for a stored offset. */
  public static OffsetAndMetadata of(long stored) {
    return new OffsetAndMetadata(stored, METADATA);
  }

  /** Warns of group offsets that another tool has set, and that differ from the stored offsets. */
  public static void warnOfChanges(
      Brokers brokers, String group, Map<TopicPartition, Long> stored) {
    try {
      brokers
          .groupOffsets(group)
          .forEach((partition, found) -> {
            Long offset = stored.get(partition);
            if (offset != null && offset != found.offset() && !METADATA.equals(found.metadata())) {
              LOG.warn(
                  "{}: offset {} of consumer group {} has no effect; reading from the"
                      + " collection's offset {}. To replay or skip, use Connect's offsets"
                      + " API, or a new --group with --start",
                  Arrival.place(partition),
                  found.offset(),
                  Printable.of(group),
                  offset);
            }
          });
    } catch (VicinalException e) {
      LOG.warn("Cannot check whether the consumer group was reset: {}", e.getMessage());
    }
  }
}
