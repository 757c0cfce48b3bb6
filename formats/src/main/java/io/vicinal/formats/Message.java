package io.vicinal.formats;

import org.jspecify.annotations.Nullable;

/**
 * A message as it lies in its topic. The arrays belong to the message: nobody changes them, and two
 * messages are equal only if they share them.
 *
 * @param key null if the producer gave none
 * @param value null if the message is a tombstone
 */
@SuppressWarnings("ArrayRecordComponent") // A copy of each message would be waste.
public record Message(
    String topic, int partition, long offset, byte @Nullable [] key, byte @Nullable [] value) {
  /** Where the message lies, as errors name it: {@code topic docs, partition 2, offset 17}. */
  @Override
  public String toString() {
    return "topic " + topic + ", partition " + partition + ", offset " + offset;
  }
}
