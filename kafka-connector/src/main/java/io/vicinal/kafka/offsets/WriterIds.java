package io.vicinal.kafka.offsets;

import io.vicinal.api.TransactionId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds the ids of the writers that hold a group's offsets. Collections store these ids, so a
 * change of their format would make every topic be read again.
 */
public final class WriterIds {
  /** Leaves room for a slash and any int32. */
  private static final int MAX_STEM = TransactionId.MAX_WRITER_LENGTH - 11;

  private WriterIds() {}

  /** The writer whose number is the next offset of a partition. */
  public static String ofPartition(String group, TopicPartition partition) {
    return stem(group, partition.topic()) + "/" + partition.partition();
  }

  /** The writer whose number tells the topic from another of the same name. */
  static String ofTopic(String group, String topic) {
    return stem(group, topic) + "/id";
  }

  /** Has a number unless the first release began to read the topic for the group. */
  static String ofNewReader(String group, String topic) {
    return stem(group, topic) + "/new";
  }

  /** No topic has a slash in its name, and no stem of names ends in a hash sign and a digest. */
  private static String stem(String group, String topic) {
    String names = "kafka:" + group + "/" + topic;
    String legal = names.replaceAll("[^!-~]", "_");
    if (legal.equals(names) && names.length() <= MAX_STEM) {
      return names;
    }
    String digest = "#" + UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8));
    return legal.substring(0, Math.min(legal.length(), MAX_STEM - digest.length())) + digest;
  }
}
