package io.vicinal.kafka.dryrun;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Splits readings, which are combinations of settings, into the choices that they combine. */
final class Choices {
  /**
   * One thing to decide.
   *
   * @param options the names of those that decide it
   * @param alternatives readings that agree in all other options
   */
  record Choice(Set<String> options, List<Reading> alternatives) {}

  private Choices() {}

  /** The first reading is the first alternative of each. */
  static List<Choice> among(List<Reading> readings) {
    Reading first = readings.get(0);
    List<Set<String>> differences =
        readings.stream()
            .map(first::optionsUnlike)
            .sorted(Comparator.comparingInt(Set::size))
            .toList();
    List<Set<String>> groups = new ArrayList<>();
    Set<String> grouped = new HashSet<>();
    for (Set<String> difference : differences) {
      if (grouped.addAll(difference)) {
        Set<String> group = new HashSet<>(difference);
        groups.stream()
            .filter(each -> !Collections.disjoint(each, difference))
            .forEach(group::addAll);
        groups.removeIf(group::containsAll);
        groups.add(group);
      }
    }
    return groups.stream().map(group -> new Choice(group, differingIn(group, readings))).toList();
  }

  private static List<Reading> differingIn(Set<String> options, List<Reading> readings) {
    return readings.stream()
        .filter(each -> options.containsAll(readings.get(0).optionsUnlike(each)))
        .toList();
  }
}
