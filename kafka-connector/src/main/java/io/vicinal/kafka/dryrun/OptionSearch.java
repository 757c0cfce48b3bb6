package io.vicinal.kafka.dryrun;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import io.vicinal.kafka.embed.Unembedded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.MDC;

/**
 * Finds the format options under which most of a sample fits.
 *
 * <p>For each refused message, {@link Remedies} are applied one upon another until it fits. Every
 * setting of a remedy is followed, so the search branches where a message can be read in several
 * ways. Each result is verified by decoding the whole sample with a new decoder, and kept if more
 * messages fit than before. What is left at the end, and differs in what it stores, are readings
 * between which the sample does not decide.
 */
final class OptionSearch {
  /** Set while options are on trial. The log drops what their decoders warn of. */
  private static final String ON_TRIAL = "vicinal.trial";

  /** Of sets of options. Each has a decoder, which may ask a registry. */
  private static final int MAX_TRIALS = 300;

  private static final int MAX_READINGS = 16;

  private final CollectionSchema schema;
  private final Function<Map<String, String>, DryRunDecoder> decoders;
  private final Reading given;
  private final List<Message> sample;

  /** For single messages; empty for options that do not go together. */
  private final Map<Map<String, String>, Optional<DryRunDecoder>> trials = new HashMap<>();

  private final Set<Map<String, String>> verified = new HashSet<>();

  private OptionSearch(
      CollectionSchema schema,
      Function<Map<String, String>, DryRunDecoder> decoders,
      Reading given) {
    this.schema = schema;
    this.decoders = decoders;
    this.given = given;
    this.sample = given.outcomes().stream().map(Outcome::message).toList();
    verified.add(given.options());
  }

  /** The best readings, which may be just the given one; the one with the fewest options first. */
  static List<Reading> from(
      Reading given,
      CollectionSchema schema,
      Function<Map<String, String>, DryRunDecoder> decoders) {
    MDC.put(ON_TRIAL, "true");
    try {
      return new OptionSearch(schema, decoders, given).run();
    } finally {
      MDC.remove(ON_TRIAL);
    }
  }

  private List<Reading> run() {
    List<Reading> readings = List.of(start());
    for (int i = 0; i < sample.size(); i++) {
      List<Reading> candidates = new ArrayList<>(readings);
      for (Reading reading : readings) {
        if (!reading.outcomes().get(i).fits()) {
          solve(reading.options(), sample.get(i)).forEach(each -> verify(each, candidates));
        }
      }
      List<Reading> found = best(candidates);
      readings = found.get(0).fitting() > readings.get(0).fitting() ? found : readings;
    }
    List<Reading> candidates = new ArrayList<>(readings);
    readings.forEach(reading -> doubts(reading).forEach(each -> verify(each, candidates)));
    Set<List<Optional<Unembedded>>> seen = new HashSet<>();
    return best(candidates).stream().filter(reading -> seen.add(reading.changes())).toList();
  }

  /**
   * Debezium's format for a sample of its envelopes, even if no more fit then. Otherwise options
   * might be found with which only the tombstones fit, and delete nothing.
   */
  private Reading start() {
    DryRunDecoder trial = trial(given.options()).orElseThrow();
    List<Document> documents =
        sample.stream().flatMap(each -> trial.document(each).stream()).toList();
    String format = given.options().getOrDefault(Remedies.FORMAT, "json");
    Map<String, String> enveloped =
        with(given.options(), Map.of(Remedies.FORMAT, "debezium-" + format));
    List<Reading> readings = new ArrayList<>();
    if (!documents.isEmpty() && documents.stream().allMatch(Document::isDebeziumEnvelope)) {
      verify(enveloped, readings);
    }
    return readings.isEmpty() ? given : readings.get(0);
  }

  /** Those nearest to the simplest are kept, since they show each choice by itself. */
  private static List<Reading> best(List<Reading> candidates) {
    int most = candidates.stream().mapToInt(Reading::fitting).max().orElseThrow();
    List<Reading> best =
        candidates.stream()
            .filter(reading -> reading.fitting() == most)
            .sorted(Comparator.comparingInt(reading -> reading.options().size()))
            .toList();
    return best.stream()
        .sorted(Comparator.comparingInt(reading -> best.get(0).optionsUnlike(reading).size()))
        .limit(MAX_READINGS)
        .toList();
  }

  private void verify(Map<String, String> options, List<Reading> readings) {
    if (trial(options).isPresent() && verified.add(options)) {
      readings.add(decoders.apply(options).read(sample));
    }
  }

  /** The options under which a message fits, by the first remedy that leads to any. */
  private List<Map<String, String>> solve(Map<String, String> options, Message message) {
    DryRunDecoder trial = trial(options).orElse(null);
    if (trial == null) {
      return List.of();
    }
    Outcome outcome = trial.outcome(message);
    if (outcome.fits()) {
      return List.of(options);
    }
    for (List<Map<String, String>> remedy :
        new Remedies(schema, options, outcome, trial.document(message)).ofRefusal()) {
      List<Map<String, String>> found =
          remedy.stream()
              .filter(setting -> isOpen(options, setting))
              .flatMap(setting -> solve(with(options, setting), message).stream())
              .toList();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  private List<Map<String, String>> doubts(Reading reading) {
    DryRunDecoder trial = trial(reading.options()).orElse(null);
    if (trial == null) {
      return List.of();
    }
    return reading.outcomes().stream()
        .filter(Outcome::fits)
        .flatMap(outcome ->
            new Remedies(schema, reading.options(), outcome, trial.document(outcome.message()))
                .doubts())
        .distinct()
        .map(setting -> with(reading.options(), setting))
        .toList();
  }

  /** An option is changed once at most, so the search ends. */
  private boolean isOpen(Map<String, String> options, Map<String, String> setting) {
    return !options.entrySet().containsAll(setting.entrySet())
        && setting.keySet().stream()
            .allMatch(option -> Objects.equals(options.get(option), given.options().get(option)));
  }

  private static Map<String, String> with(
      Map<String, String> options, Map<String, String> setting) {
    Map<String, String> changed = new TreeMap<>(options);
    changed.putAll(setting);
    return changed;
  }

  private Optional<DryRunDecoder> trial(Map<String, String> options) {
    if (!trials.containsKey(options) && trials.size() >= MAX_TRIALS) {
      return Optional.empty();
    }
    return trials.computeIfAbsent(options, this::ifValid);
  }

  private Optional<DryRunDecoder> ifValid(Map<String, String> options) {
    try {
      return Optional.of(decoders.apply(options));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
