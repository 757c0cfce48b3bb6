package io.vicinal.core.attribute;

import io.vicinal.api.internal.RecordOrder;
import io.vicinal.core.memory.MemoryBudget;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of the attributes of one segment. They know nothing of deletions, and a segment's
 * rows never change, so the same indexes serve all views of it.
 *
 * <p>Thread safe. The monitor is for adding and removing indexes; a lookup takes no lock.
 */
public final class AttributeIndexes {
  /** A segment with fewer rows is never indexed. */
  public static final int LEAST_ROWS = AttributeIndex.LEAST_ROWS;

  /** Filters can name any number of keys of maps and documents. */
  private static final int MOST_FIELDS = 64;

  /** By {@link IndexedField} or {@link RecordOrder}. */
  private final Map<Record, AttributeIndex> indexes = new ConcurrentHashMap<>();

  private boolean closed;

  /** Has the indexes of the columns that pass {@link #isShared}. */
  private final AttributeIndexes base;

  private final Predicate<String> isShared;

  /** Indexes that nothing has built yet. */
  public AttributeIndexes() {
    this.base = this;
    this.isShared = column -> true;
  }

  private AttributeIndexes(AttributeIndexes base, Predicate<String> isShared) {
    this.base = base;
    this.isShared = isShared;
  }

  /** Indexes of the same rows in another schema, which uses these for its unchanged columns. */
  public AttributeIndexes sharing(Predicate<String> isUnchanged) {
    return new AttributeIndexes(this, isUnchanged);
  }

  /**
   * The rows that have one of some keys in a field; empty while the field has no index. The call
   * counts towards one, and may build it.
   *
   * @param source the keys of the field, in the rows that the caller sees
   * @param budget what the index is charged to; the same in all calls
   */
  public Optional<Postings> find(
      IndexedField field, KeyRanges keys, RowKeys source, MemoryBudget budget) {
    AttributeIndexes owner = isShared.test(field.reference().name()) ? base : this;
    return owner.index(field, budget).flatMap(index -> index.find(keys, source));
  }

  /** As {@link #find}, for the rows in an order from a sort key on. */
  public SortedRows from(RecordOrder order, byte[] key, RowKeys source, MemoryBudget budget) {
    AttributeIndexes owner =
        order.columns().stream().map(RecordOrder.Column::name).allMatch(isShared) ? base : this;
    return source.rows() < LEAST_ROWS
        ? SortedRows.NONE
        : owner.index(order, budget).map(index -> index.from(key, source)).orElse(SortedRows.NONE);
  }

  private Optional<AttributeIndex> index(Record field, MemoryBudget budget) {
    AttributeIndex known = indexes.get(field);
    return Optional.ofNullable(known == null ? add(field, budget) : known);
  }

  private synchronized @Nullable AttributeIndex add(Record field, MemoryBudget budget) {
    if (indexes.size() >= MOST_FIELDS) {
      indexes.forEach(
          (each, index) -> {
            if (index.isEmpty()) {
              remove(each);
            }
          });
    }
    return closed || indexes.size() >= MOST_FIELDS
        ? null
        : indexes.computeIfAbsent(field, key -> new AttributeIndex(budget, () -> remove(key)));
  }

  private synchronized void remove(Record field) {
    Optional.ofNullable(indexes.remove(field)).ifPresent(AttributeIndex::close);
  }

  /** Gives the memory back. Readers that remain test the rows. */
  public synchronized void close() {
    closed = true;
    indexes.keySet().forEach(this::remove);
  }
}
