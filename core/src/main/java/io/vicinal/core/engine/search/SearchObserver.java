package io.vicinal.core.engine.search;

import io.vicinal.api.SearchRequest;
import io.vicinal.core.engine.recall.RecallMonitor;
import java.util.function.BiConsumer;

/**
 * Holds those who learn from the searches of a shard.
 *
 * @param searching is told of each batch before it runs
 * @param recall checks and widens the searches that have a recall target
 */
public record SearchObserver(
    BiConsumer<EngineSearch, SearchRequest> searching, RecallMonitor recall) {
  /** One that only checks recall. */
  public static SearchObserver of(RecallMonitor recall) {
    return new SearchObserver((search, request) -> {}, recall);
  }
}
