package io.vicinal.kafka.connect;

import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.offsets.StoredOffsets;
import io.vicinal.kafka.options.StartPosition;
import io.vicinal.protocol.json.Durations;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkTask;

/** Reads a connector's start position, and applies requests of the worker's offsets API. */
final class OffsetSettings {
  static final String START = "vicinal.start";
  static final String AUTO_OFFSET_RESET = "consumer.override.auto.offset.reset";
  private static final String BY_DURATION = "by_duration:";

  private OffsetSettings() {}

  static StartPosition start(Map<String, String> properties, Clock clock) {
    StartPosition given = given(properties, clock);
    boolean relative =
        given instanceof StartPosition.Latest || given instanceof StartPosition.IfGroupIsNew;
    return relative && !text(properties, SinkTask.TOPICS_REGEX_CONFIG).isEmpty()
        ? new StartPosition.ForInitialTopics(given, subscription(properties))
        : given;
  }

  private static StartPosition given(Map<String, String> properties, Clock clock) {
    String start = text(properties, START);
    if (!start.isEmpty()) {
      return StartPosition.parse(START, start);
    }
    String reset = text(properties, AUTO_OFFSET_RESET);
    if (reset.startsWith(BY_DURATION)) {
      Duration age = Durations.parse(AUTO_OFFSET_RESET, reset.substring(BY_DURATION.length()));
      return new StartPosition.IfGroupIsNew(new StartPosition.AtTime(clock.instant().minus(age)));
    }
    return reset.equals("latest")
        ? new StartPosition.IfGroupIsNew(new StartPosition.Latest())
        : StartPosition.DEFAULT;
  }

  /** Moves the stored offsets; a null resets one. */
  static void alter(Map<String, String> properties, Map<TopicPartition, Long> offsets) {
    SinkSettings settings = SinkSettings.of(properties);
    Map<TopicPartition, Long> moves = new HashMap<>(offsets);
    moves.values().removeIf(Objects::isNull);
    try (Brokers brokers = Brokers.open(settings.kafka())) {
      Set<TopicPartition> subscribed =
          brokers.topics().stream()
              .filter(subscription(properties))
              .flatMap(topic -> brokers.partitions(topic).stream())
              .collect(Collectors.toSet());
      for (TopicPartition partition : moves.keySet()) {
        if (!subscribed.contains(partition)) {
          throw new ConnectException(
              "Cannot set the offset of %s: expected a partition of the connector's topics"
                  .formatted(Printable.of(partition.toString())));
        }
      }
      Set<TopicPartition> resets = new HashSet<>(subscribed);
      // For a reset of everything, the worker names only the partitions that the group mirrors.
      Set<TopicPartition> mirrored = brokers.groupOffsets(settings.ingestion().group()).keySet();
      if (!moves.isEmpty() || !offsets.keySet().equals(mirrored)) {
        resets.retainAll(offsets.keySet());
        resets.removeAll(moves.keySet());
      }
      StoredOffsets.alter(settings.ingestion(), brokers, moves, resets);
    } catch (VicinalException e) {
      // The worker's response has the message of this type only.
      throw new ConnectException("Cannot change the stored offsets: " + e.getMessage(), e);
    }
  }

  private static Predicate<String> subscription(Map<String, String> properties) {
    String regex = text(properties, SinkTask.TOPICS_REGEX_CONFIG);
    return regex.isEmpty()
        ? List.of(text(properties, SinkTask.TOPICS_CONFIG).split("\\s*,\\s*"))::contains
        : Pattern.compile(regex).asMatchPredicate();
  }

  private static String text(Map<String, String> properties, String name) {
    return Objects.requireNonNullElse(properties.get(name), "").strip();
  }
}
