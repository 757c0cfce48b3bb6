package io.vicinal.core.text;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.core.memory.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds the text indexes of one segment: those that it stores, and those that searches have built
 * on the heap. Columns have the names that the segment stores. Thread safe.
 */
public final class TextIndexes {
  private final Map<Key, Supplier<TextIndex>> stored;
  private final Map<Key, TextIndex> opened = new ConcurrentHashMap<>();
  private final Map<Key, HeapIndex> built = new ConcurrentHashMap<>();
  private final boolean isGrowing;
  private volatile boolean closed;

  /** Names an index. */
  public record Key(String column, TextAnalysis analysis) {
    /** The indexes that a schema declares. */
    public static List<Key> of(CollectionSchema schema) {
      return TextProperties.declared(schema).stream()
          .flatMap(name ->
              TextProperties.analysis(schema, name).map(each -> new Key(name, each)).stream())
          .toList();
    }

    /** The same index on a column of another name. */
    public Key named(String other) {
      return new Key(other, analysis);
    }
  }

  private TextIndexes(Map<Key, Supplier<TextIndex>> stored, boolean isGrowing) {
    this.stored = Map.copyOf(stored);
    this.isGrowing = isGrowing;
  }

  /** Those of a sealed segment that stores these, each of which is opened at its first use. */
  public static TextIndexes sealed(Map<Key, Supplier<TextIndex>> stored) {
    return new TextIndexes(stored, false);
  }

  /** Those of a growing segment. */
  public static TextIndexes growing() {
    return new TextIndexes(Map.of(), true);
  }

  /** How many of the first rows a search would have to analyze. */
  public int unindexed(Key key, int rows) {
    HeapIndex index = built.get(key);
    return stores(key) ? 0 : Math.max(0, rows - (index == null ? 0 : index.rows()));
  }

  /** Whether the segment stores an index. */
  public boolean stores(Key key) {
    return stored.containsKey(key);
  }

  /** The index that the segment stores. */
  public Optional<TextIndex> stored(Key key) {
    return Optional.ofNullable(stored.get(key))
        .map(opener -> opened.computeIfAbsent(key, same -> opener.get()));
  }

  /**
   * Indexes that together have the rows of a column, and perhaps later ones. The caller is a user
   * of these rows.
   *
   * @param budget what an index on the heap is charged to; the same in all calls
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if a sealed segment has no room for that
   */
  public List<TextIndex> covering(String name, TextColumn column, MemoryBudget budget) {
    Key key = new Key(name, column.analysis());
    if (stores(key)) {
      return List.of(stored(key).orElseThrow());
    }
    drop(other -> other.column().equals(name) && !other.equals(key));
    HeapIndex index = built.computeIfAbsent(key, same -> new HeapIndex(name, budget, isGrowing));
    if (closed) {
      close();
    }
    return index.covering(column);
  }

  /**
   * As {@link #covering}, for a caller that can do without. It is empty where a sealed segment
   * would have to be indexed first, which may be refused.
   */
  public Optional<List<TextIndex>> coveringIfAtHand(
      String name, TextColumn column, MemoryBudget budget) {
    return isGrowing || unindexed(new Key(name, column.analysis()), column.count()) == 0
        ? Optional.of(covering(name, column, budget))
        : Optional.empty();
  }

  /** Gives the memory back. Readers that remain build what they need. */
  public void close() {
    closed = true;
    drop(key -> true);
  }

  private void drop(Predicate<Key> isUnwanted) {
    for (Key key : built.keySet().stream().filter(isUnwanted).toList()) {
      Optional.ofNullable(built.remove(key)).ifPresent(HeapIndex::close);
    }
  }
}
