package io.vicinal.kafka.dryrun;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.formats.Message;
import io.vicinal.kafka.dryrun.Choices.Choice;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a dry run prints. Every line is escaped, since nearly all hold text of the topic. */
final class Report {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w.,:=+/@-]+");
  private static final int SHOWN_DIFFERENCES = 3;

  private final PrintWriter out;

  Report(PrintWriter out) {
    this.out = out;
  }

  void line(String text) {
    out.println(Printable.of(text));
    out.flush();
  }

  void partition(Sample sample) {
    String place = sample.place() + ": ";
    if (!sample.messages().isEmpty()) {
      line(place + "from offset " + sample.start());
    } else if (sample.wanted() > 0) {
      line(place + "nothing to read; another --group starts at the beginning");
    } else {
      line(place + "no messages");
    }
  }

  void outcome(Outcome outcome) {
    line("  offset " + outcome.message().offset() + ": " + outcome.verdict());
    outcome.values().forEach((column, value) -> line("    " + column + " = " + value));
    if (!outcome.ignored().isEmpty()) {
      line("    ignored: " + String.join(", ", outcome.ignored()));
    }
    outcome.doubt().ifPresent(doubt -> line("    warning: " + doubt));
  }

  void totals(Reading reading) {
    line("");
    line("%d of %d messages fit.".formatted(reading.fitting(), reading.outcomes().size()));
    refusals(reading);
    long doubted =
        reading.outcomes().stream()
            .filter(each -> each.refusal().isEmpty() && !each.fits())
            .count();
    if (doubted > 0) {
      line("  " + doubted + " would be written, and may be meant to delete");
    }
  }

  /** Such records fit a nullable field, and no search of it finds them. */
  void missingVectors(CollectionSchema schema, List<Reading> readings) {
    for (VectorField field : schema.vectorFields()) {
      if (readings.stream().allMatch(reading -> reading.leavesEmpty(field.name()))) {
        line("");
        line(
            "No record would get a vector in '%s'. To compute it from a text:"
                .formatted(field.name()));
        line("  --embed " + quoted("FIELD=" + field.name()));
      }
    }
  }

  private void refusals(Reading reading) {
    reading.outcomes().stream()
        .filter(outcome -> !outcome.empties())
        .flatMap(outcome -> outcome.refusal().stream())
        .collect(Collectors.groupingBy(RefusalLog::kind, TreeMap::new, Collectors.counting()))
        .forEach((kind, count) -> line("  " + count + " refused: " + kind));
  }

  /** What the search has found: the options that all readings have, then those that they do not. */
  void advice(Reading given, List<Reading> readings) {
    Reading first = readings.get(0);
    Map<String, String> common = beyond(given.options(), first);
    readings.forEach(reading -> common.entrySet().retainAll(reading.options().entrySet()));
    if (!first.options().equals(given.options())) {
      line("");
      line(
          "%d of %d fit with %s"
              .formatted(
                  first.fitting(),
                  first.outcomes().size(),
                  common.isEmpty()
                      ? "one of the choices below."
                      : "these options added or changed:"));
      if (!common.isEmpty()) {
        line("  " + flags(common));
        guesses(common);
      }
      if (readings.size() == 1) {
        sharedIds(given, first);
      }
      remainder(first);
    } else if (!given.allFit()) {
      line("No options were found with which more fit.");
    }
    if (readings.size() > 1) {
      Map<String, String> settled = new HashMap<>(given.options());
      settled.putAll(common);
      choices(given, settled, readings);
    }
    if (!first.options().equals(given.options())) {
      line("");
      line(readings.size() == 1 ? "With these options:" : "With the first choice:");
      outcomes(first);
    }
  }

  private void outcomes(Reading reading) {
    String last = "";
    for (Outcome outcome : reading.outcomes()) {
      String place = Sample.place(outcome.message().topic(), outcome.message().partition());
      if (!place.equals(last)) {
        line(place + ":");
        last = place;
      }
      outcome(outcome);
    }
  }

  /** A field's name or length suggested these, and decoding cannot show that they are meant. */
  private void guesses(Map<String, String> proposed) {
    List<String> guesses =
        proposed.keySet().stream()
            .filter(name -> name.equals(Remedies.ID_FIELD) || name.startsWith(Remedies.RENAME))
            .map(name -> name + "=" + proposed.get(name))
            .toList();
    if (!guesses.isEmpty()) {
      line("      guessed, so check: " + String.join(", ", guesses));
    }
  }

  /** Messages of one key are versions of a record, unless the id is proposed to be a field. */
  private void sharedIds(Reading given, Reading reading) {
    boolean ofField = beyond(given.options(), reading).containsKey(Remedies.ID_FIELD);
    reading.writesById().entrySet().stream()
        .filter(id -> id.getValue().size() > 1 && (ofField || !haveOneKey(id.getValue())))
        .limit(SHOWN_DIFFERENCES)
        .forEach(id ->
            line(
                "      warning: %d messages get the id %s, and overwrite each other"
                    .formatted(id.getValue().size(), id.getKey())));
  }

  private static boolean haveOneKey(List<Message> messages) {
    byte[] key = messages.get(0).key();
    return key != null && messages.stream().allMatch(each -> Arrays.equals(each.key(), key));
  }

  private void remainder(Reading reading) {
    if (!reading.ignored().isEmpty()) {
      line("These fields are then ignored: " + String.join(", ", reading.ignored()));
    }
    Set<String> kinds = new HashSet<>();
    reading.outcomes().stream()
        .filter(outcome -> !outcome.empties())
        .flatMap(outcome -> outcome.refusal().stream())
        .filter(refusal -> kinds.add(RefusalLog.kind(refusal)))
        .forEach(refusal -> line("Still refused: " + refusal.getMessage()));
  }

  private void choices(Reading given, Map<String, String> settled, List<Reading> readings) {
    line("");
    line("The messages can be read in several ways. Choose the one that the producer means:");
    List<Choice> choices = Choices.among(readings);
    for (int i = 0; i < choices.size(); i++) {
      if (i > 0) {
        line("And one of these:");
      }
      choice(given, settled, choices.get(i));
    }
    if (readings.stream().anyMatch(each -> beyond(settled, each).containsKey(Remedies.TIME_ZONE))) {
      line("The zones are examples: any other, such as Europe/Oslo, is possible too.");
    }
  }

  private void choice(Reading given, Map<String, String> settled, Choice choice) {
    Map<String, Function<Reading, String>> differences = differences(choice.alternatives());
    for (Reading reading : choice.alternatives()) {
      Map<String, String> own = beyond(settled, reading);
      own.keySet().retainAll(choice.options());
      line("  " + (own.isEmpty() ? "(no further option)" : flags(own)));
      differences.values().forEach(difference -> line("      " + difference.apply(reading)));
      guesses(own);
      sharedIds(given, reading);
    }
  }

  /** By column, or "" for the verdict: the first message in which readings differ about it. */
  private static Map<String, Function<Reading, String>> differences(List<Reading> readings) {
    Map<String, Function<Reading, String>> differences = new LinkedHashMap<>();
    for (int i = 0; i < readings.get(0).outcomes().size(); i++) {
      int message = i;
      List<Outcome> outcomes = readings.stream().map(each -> each.outcomes().get(message)).toList();
      Set<String> columns = new TreeSet<>(Set.of(""));
      if (outcomes.stream().map(Outcome::verdict).distinct().count() == 1) {
        outcomes.forEach(outcome -> columns.addAll(outcome.values().keySet()));
      }
      for (String column : columns) {
        if (differences.size() < SHOWN_DIFFERENCES
            && outcomes.stream().map(each -> show(each, column)).distinct().count() > 1) {
          differences.putIfAbsent(column, reading -> show(reading.outcomes().get(message), column));
        }
      }
    }
    return differences;
  }

  private static String show(Outcome outcome, String column) {
    String value = column + " = " + outcome.values().getOrDefault(column, "null");
    return outcome.message() + ": " + (column.isEmpty() ? outcome.verdict() : value);
  }

  /** What a reading has that other options do not. Secrets are among the given ones, so never. */
  private static Map<String, String> beyond(Map<String, String> others, Reading reading) {
    Map<String, String> options = new TreeMap<>(reading.options());
    options.entrySet().removeAll(others.entrySet());
    return options;
  }

  private static String flags(Map<String, String> options) {
    List<String> flags = new ArrayList<>();
    options.forEach((option, value) -> {
      if (option.equals(Remedies.FORMAT)) {
        flags.add(0, "--format " + quoted(value));
      } else {
        flags.add("--format-option " + quoted(option + "=" + value));
      }
    });
    return String.join(" ", flags);
  }

  /** One word of a shell. Within {@code $'...'} it turns the escapes of a line back into text. */
  static String quoted(String word) {
    if (PLAIN_WORD.matcher(word).matches()) {
      return word;
    }
    return Printable.of(word).equals(word)
        ? "'" + word.replace("'", "'\\''") + "'"
        : "$'" + word.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
