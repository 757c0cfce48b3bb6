package io.vicinal.core.engine;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.arrow.WriteMapping;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the schemas of a collection as far as the catalog has told one engine of them. Thread safe.
 *
 * <p>The catalog's log and a shard's are not ordered with each other. So every write names its
 * schema, and a replica that meets an unknown one waits for its catalog (decision 0083).
 */
public final class KnownSchemas {
  private final Map<Integer, WriteBatches> batches = new ConcurrentHashMap<>();
  private final Map<List<Integer>, WriteMapping> mappings = new ConcurrentHashMap<>();
  private final Map<Integer, CompletableFuture<Void>> awaited = new HashMap<>();
  private volatile SchemaHistory history;
  private @Nullable CloseReason ending;

  /** The schemas that the catalog has when the engine is opened. */
  public KnownSchemas(SchemaHistory history) {
    this.history = history;
  }

  public SchemaHistory history() {
    return history;
  }

  /** See {@link SchemaHistory#version(int)}. */
  public SchemaVersion version(int id) {
    return history.version(id);
  }

  /** The write batches of a version. */
  public WriteBatches batches(int id) {
    return batches.computeIfAbsent(id, each -> WriteBatches.of(version(each).schema()));
  }

  /** Turns the write batches of one version into those of a later one. */
  public WriteMapping mapping(int from, int to) {
    return mappings.computeIfAbsent(
        List.of(from, to), ids -> new WriteMapping(new SchemaMapping(version(from), version(to))));
  }

  /** Takes what the catalog has now. */
  public synchronized void follow(SchemaHistory latest) {
    history = latest;
    for (int id : List.copyOf(awaited.keySet())) {
      if (latest.has(id)) {
        Objects.requireNonNull(awaited.remove(id)).complete(null);
      }
    }
  }

  /** Completes when a version is known, or fails after {@link #abandon}. Callers share it. */
  public CompletableFuture<Void> known(int id) {
    return history.has(id) ? CompletableFuture.completedFuture(null) : awaiting(id);
  }

  private synchronized CompletableFuture<Void> awaiting(int id) {
    if (history.has(id)) {
      return CompletableFuture.completedFuture(null);
    }
    return ending == null
        ? awaited.computeIfAbsent(id, each -> new CompletableFuture<>())
        : CompletableFuture.failedFuture(ending.error("the collection"));
  }

  /** Ends all waiting for versions, since the engine is about to be closed. */
  public synchronized void abandon(CloseReason how) {
    ending = how;
    awaited.values().forEach(each -> each.completeExceptionally(how.error("the collection")));
    awaited.clear();
  }
}
