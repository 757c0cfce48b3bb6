package io.vicinal.server.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The refusals of one period, of which few become lines. Each key and reason has lines of its own,
 * so that a flood hides no other key's refusals. Thread safe.
 */
final class RefusalWindow {
  /** Different requests that are told apart for one key and reason. */
  static final int DISTINCT = 16;

  /** Of one address, which thus leaves lines to others. */
  static final int DISTINCT_OF_CLIENT = 4;

  private Map<Cause, Map<Source, Long>> unlogged = new LinkedHashMap<>();

  /** The name of a key, if it is known, and why it was refused. */
  record Cause(@Nullable String key, Refusal reason) {}

  /** Who asked for what; null stands for several. */
  record Source(@Nullable String client, @Nullable String action) {}

  /** Whether a refusal gets a line now. If not, it is counted. */
  synchronized boolean admits(Cause cause, String client, String action) {
    Map<Source, Long> counts = unlogged.computeIfAbsent(cause, first -> new LinkedHashMap<>());
    Source source = new Source(client, action);
    if (!counts.containsKey(source)) {
      long ofClient = counts.keySet().stream().filter(each -> client.equals(each.client())).count();
      if (counts.size() < DISTINCT && ofClient < DISTINCT_OF_CLIENT) {
        counts.put(source, 0L);
        return true;
      }
      source = new Source(ofClient > 0 ? client : null, null);
    }
    counts.merge(source, 1L, Long::sum);
    return false;
  }

  /** Begins the next period, and returns how many refusals of this one have no line. */
  synchronized Map<Cause, Map<Source, Long>> drain() {
    Map<Cause, Map<Source, Long>> ended = unlogged;
    unlogged = new LinkedHashMap<>();
    ended.values().forEach(counts -> counts.values().removeIf(count -> count == 0));
    return ended;
  }
}
