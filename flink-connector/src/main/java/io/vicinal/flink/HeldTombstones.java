package io.vicinal.flink;

import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.formats.UndecidedTombstone;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tombstones that wait for the next row of their topic: a sink cannot go back in it. They are in no
 * checkpoint, so none may pass while they wait. For the task's thread.
 */
final class HeldTombstones {
  private static final int MAX_OF_A_TOPIC = 10_000;

  private final Map<String, Map<RecordId, UndecidedTombstone>> byTopic = new HashMap<>();

  boolean isEmpty() {
    return byTopic.isEmpty();
  }

  boolean has(String topic) {
    return byTopic.containsKey(topic);
  }

  boolean isFull(String topic) {
    return byTopic.getOrDefault(topic, Map.of()).size() >= MAX_OF_A_TOPIC;
  }

  void add(UndecidedTombstone tombstone) {
    byTopic
        .computeIfAbsent(tombstone.topic(), topic -> new LinkedHashMap<>())
        .putIfAbsent(tombstone.key(), tombstone);
  }

  /** Whether a held tombstone would undo the change if it were written after it. */
  boolean wouldUndo(Mutation change) {
    return !(change instanceof Mutation.Delete)
        && byTopic.values().stream().anyMatch(held -> held.containsKey(change.id()));
  }

  /** Ends the waiting of all, as {@link UndecidedTombstone#settle} says, and takes them. */
  List<Mutation> takeAll() {
    byTopic.values().forEach(held -> first(held).settle());
    return takeDecided();
  }

  /** The deletes that a row has decided; throws, and takes none, if keys are not ids. */
  List<Mutation> takeDecided() {
    List<Mutation> deletes = new ArrayList<>();
    List<String> decided = new ArrayList<>();
    byTopic.forEach((topic, held) -> {
      // Asks again: another subtask may have seen a key that is no id while these waited.
      if (first(held).isDecided() && first(held).isDecidedByAnyReader()) {
        held.values().forEach(tombstone -> deletes.add(tombstone.change()));
        decided.add(topic);
      }
    });
    decided.forEach(byTopic::remove);
    return deletes;
  }

  private static UndecidedTombstone first(Map<RecordId, UndecidedTombstone> held) {
    return held.values().iterator().next();
  }
}
