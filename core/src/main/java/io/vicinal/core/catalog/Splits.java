package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The splits of a collection, past and under way. A collection gets a new schema by a split into as
 * many shards as it has, so that all entries of a log have the same columns.
 *
 * @param former the layouts that it had before the present one, the oldest first
 * @param sequenceBase the sequence numbers that those used up; the present logs count on from it
 * @param pending the layout that it is about to have
 * @param change what becomes of its schema with that layout
 */
public record Splits(
    List<ShardLayout> former,
    long sequenceBase,
    Optional<ShardLayout> pending,
    SplitAlteration change) {
  /** Of a collection that has the shards it was created with. */
  public static final Splits NONE = new Splits(List.of(), 0, Optional.empty());

  private static final String FORMER = "splitFrom";
  private static final String BASE = "sequenceBase";
  private static final String PENDING = "splitTo";

  /** Copies the list. */
  public Splits {
    former = List.copyOf(former);
  }

  /** Of a collection whose schema is not about to change. */
  public Splits(List<ShardLayout> former, long sequenceBase, Optional<ShardLayout> pending) {
    this(former, sequenceBase, pending, SplitAlteration.NONE);
  }

  /** Whether the split into the layout with that UUID is under way. */
  public boolean isPending(UUID layout) {
    return pending.filter(each -> each.uuid().equals(layout)).isPresent();
  }

  /** The same with another split under way, or none. */
  public Splits withPending(Optional<ShardLayout> next) {
    return new Splits(former, sequenceBase, next);
  }

  /** The same where the pending split changes the schema. */
  public Splits with(SplitAlteration other) {
    return new Splits(former, sequenceBase, pending, other);
  }

  /**
   * The same when the pending split is done.
   *
   * @param entries the sum of the last positions in the logs of the layout that ends
   */
  public Splits after(ShardLayout ended, long entries) {
    return new Splits(
        Stream.concat(former.stream(), Stream.of(ended)).toList(),
        sequenceBase + entries,
        Optional.empty());
  }

  void write(ObjectNode collection) {
    if (!former.isEmpty()) {
      ArrayNode layouts = collection.putArray(FORMER);
      former.forEach(layout -> layout.write(layouts.addObject()));
      collection.put(BASE, sequenceBase);
    }
    if (pending.isPresent()) {
      ObjectNode next = collection.putObject(PENDING);
      pending.get().write(next);
      change.write(next);
    }
  }

  static Splits read(StoredJson collection) {
    Optional<ShardLayout> pending = collection.findObject(PENDING).map(ShardLayout::read);
    Splits splits =
        collection.node().has(FORMER)
            ? new Splits(
                collection.list(FORMER).stream().map(ShardLayout::read).toList(),
                collection.number(BASE),
                pending)
            : NONE.withPending(pending);
    return splits.with(SplitAlteration.read(collection.node().path(PENDING)));
  }
}
