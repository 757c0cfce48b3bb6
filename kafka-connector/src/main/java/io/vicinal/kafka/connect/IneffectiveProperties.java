package io.vicinal.kafka.connect;

import io.vicinal.api.Printable;
import io.vicinal.kafka.consumer.ClientProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the properties that look like the connector's, and that nothing reads. */
final class IneffectiveProperties {
  private static final String KAFKA = "vicinal.kafka.";

  /**
   * Those that do not reach the worker's consumer, each with the one that does what it suggests.
   */
  private static final Map<String, String> MISPLACED =
      Map.of(
          "auto.offset.reset",
          OffsetSettings.START,
          "consumer.auto.offset.reset",
          OffsetSettings.START,
          KAFKA + "auto.offset.reset",
          OffsetSettings.START,
          KAFKA + "group.id",
          "consumer.override.group.id",
          KAFKA + "max.poll.records",
          "consumer.override.max.poll.records");

  private IneffectiveProperties() {}

  /** A warning for each. None shows a value, which may be a secret. */
  static List<String> of(Map<String, String> properties, SinkSettings settings) {
    List<String> warnings =
        new ArrayList<>(ClientProperties.warnings(KAFKA, settings.kafka().keySet()));
    Set<String> defined = SinkSettings.definition().names();
    for (String name : new TreeSet<>(properties.keySet())) {
      meant(name, defined)
          .ifPresent(meant -> warnings.add(Printable.of(name + " has no effect; use " + meant)));
    }
    if (properties.containsKey(OffsetSettings.START)
        && properties.containsKey(OffsetSettings.AUTO_OFFSET_RESET)) {
      warnings.add(
          OffsetSettings.AUTO_OFFSET_RESET + " has no effect beside " + OffsetSettings.START);
    }

    return warnings;
  }

  private static Optional<String> meant(String name, Set<String> defined) {
    if (MISPLACED.containsKey(name) || name.startsWith("vicinal.") || defined.contains(name)) {
      return Optional.ofNullable(MISPLACED.get(name));
    }
    // The prefix may be missing or misspelled, and the separators may be others.
    String bare = letters(name.replaceFirst("(?i)^v[aceilns]{4,8}[._-]", ""));
    List<String> candidates = List.of("vicinal" + bare, "vicinalformat" + bare);
    return defined.stream()
        .filter(each -> candidates.contains(letters(each)))
        .findFirst()
        .or(() ->
            Optional.of("vicinal.format.rename.FIELD")
                .filter(any -> bare.matches("(format)?rename.+")));
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}
