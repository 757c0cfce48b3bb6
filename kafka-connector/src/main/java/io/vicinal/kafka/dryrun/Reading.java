package io.vicinal.kafka.dryrun;

import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.formats.Message;
import io.vicinal.kafka.embed.Unembedded;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What would become of a sample under some format options. */
record Reading(Map<String, String> options, List<Outcome> outcomes) {
  int fitting() {
    return (int) outcomes.stream().filter(Outcome::fits).count();
  }

  boolean allFit() {
    return fitting() == outcomes.size();
  }

  /** Two readings with equal changes are the same to the collection. */
  List<Optional<Unembedded>> changes() {
    return outcomes.stream().map(Outcome::change).toList();
  }

  /** The messages that upsert or patch each record. */
  Map<RecordId, List<Message>> writesById() {
    Map<RecordId, List<Message>> writes = new LinkedHashMap<>();
    for (Outcome outcome : outcomes) {
      Mutation change = outcome.change().map(Unembedded::change).orElse(null);
      if (change != null && !(change instanceof Mutation.Delete)) {
        writes.computeIfAbsent(change.id(), none -> new ArrayList<>()).add(outcome.message());
      }
    }
    return writes;
  }

  /** The names of the options that another reading sets otherwise. */
  Set<String> optionsUnlike(Reading other) {
    Set<String> names = new TreeSet<>(options.keySet());
    names.addAll(other.options.keySet());
    names.removeIf(name -> Objects.equals(options.get(name), other.options.get(name)));
    return names;
  }

  /** Whether records are upserted, and none of them with a value in a column. */
  boolean leavesEmpty(String column) {
    List<Outcome> upserts = outcomes.stream().filter(Outcome::isUpsert).toList();
    return !upserts.isEmpty()
        && upserts.stream().noneMatch(each -> each.values().containsKey(column));
  }

  Set<String> ignored() {
    Set<String> fields = new TreeSet<>();
    outcomes.forEach(outcome -> fields.addAll(outcome.ignored()));
    return fields;
  }
}
