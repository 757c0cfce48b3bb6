package io.vicinal.cluster.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Stands for Raft. It also knows the right records and the ledger at each position. */
final class CommittedLog {
  private final Set<Rule> rules;
  private final List<Slot> slots = new ArrayList<>();

  record Slot(Entry entry, Ledger ledger, Map<Integer, Integer> records) {}

  CommittedLog(Set<Rule> rules) {
    this.rules = rules;
    slots.add(new Slot(new Entry.Election(), new Ledger(0), Map.of()));
  }

  /** Commits an entry, and returns its position. */
  int append(Entry entry) {
    Slot last = at(end());
    Map<Integer, Integer> records = new TreeMap<>(last.records());
    if (entry instanceof Entry.Upsert upsert) {
      records.put(upsert.key(), upsert.value());
    } else if (entry instanceof Entry.BulkLoad load) {
      records.put(load.key(), load.value());
    } else if (entry instanceof Entry.Patch patch) {
      records.computeIfPresent(patch.key(), (key, value) -> value + 1);
    } else if (entry instanceof Entry.Delete delete) {
      records.remove(delete.key());
    }
    slots.add(new Slot(entry, last.ledger().after(entry, rules), records));
    return end();
  }

  Slot at(int position) {
    return slots.get(position);
  }

  int end() {
    return slots.size() - 1;
  }
}
