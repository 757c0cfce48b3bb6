package io.vicinal.core.attribute;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.core.memory.MemoryBudget;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the attribute indexes of one segment: those that it stores, and those that filters build.
 * They know nothing of deletions, and a segment's rows never change, so they serve all its views.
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

  private final Supplier<StoredAttributes> opener;
  private volatile @Nullable StoredAttributes stored;

  /** The name under which the segment has the keys of a column, if it has them. */
  private final Function<String, Optional<String>> storedName;

  /** Indexes that nothing has built yet, of a segment that stores none. */
  public AttributeIndexes() {
    this(() -> StoredAttributes.NONE);
  }

  /** Indexes of a segment that stores some. The first filter opens the stored indexes. */
  public AttributeIndexes(Supplier<StoredAttributes> opener) {
    this.base = this;
    this.isShared = column -> true;
    this.opener = opener;
    this.storedName = Optional::of;
  }

  private AttributeIndexes(
      AttributeIndexes base,
      Predicate<String> isShared,
      Function<String, Optional<String>> storedName) {
    this.base = base;
    this.isShared = isShared;
    this.opener = base::stored;
    this.storedName = storedName;
  }

  /**
   * Indexes of the same rows in another schema.
   *
   * @param isUnchanged the columns for which it uses the indexes that filters build here
   * @param storedName what this schema calls a column whose values have the same keys in both
   */
  public AttributeIndexes sharing(
      Predicate<String> isUnchanged, Function<String, Optional<String>> storedName) {
    return new AttributeIndexes(this, isUnchanged, storedName);
  }

  /** Indexes of the same rows with other vectors in a field. They need not be closed. */
  public AttributeIndexes without(String vectorField) {
    AttributeIndexes others =
        new AttributeIndexes(base, isShared.and(column -> !column.equals(vectorField)), storedName);
    others.close();
    return others;
  }

  /**
   * The rows that have one of some keys in a field; empty while the field has no index. Unless one
   * is stored, the call counts towards one, and may build it. The caller is a user of the segment's
   * rows until it has read the result.
   *
   * @param source the keys of the field, in the rows that the caller sees
   * @param budget what the index is charged to; the same in all calls
   */
  public Optional<Postings> find(
      IndexedField field, KeyRanges keys, RowKeys source, MemoryBudget budget) {
    Optional<Postings> found = findStored(field, keys, source.rows());
    if (found.isPresent()) {
      return found;
    }
    AttributeIndexes owner = isShared.test(field.reference().name()) ? base : this;
    return owner.index(field, budget).flatMap(index -> index.find(keys, source));
  }

  private Optional<Postings> findStored(IndexedField field, KeyRanges keys, int rows) {
    FieldReference reference = field.reference();
    if (!reference.path().isEmpty()) {
      return Optional.empty();
    }
    return storedName
        .apply(reference.name())
        .map(name -> name.equals(reference.name()) ? field : IndexedField.of(name, field.kind()))
        .flatMap(column -> stored().find(column, keys, rows));
  }

  /** Threads that come at once each read the directory of the file; any of theirs will do. */
  private StoredAttributes stored() {
    StoredAttributes known = stored;
    if (known == null) {
      known = opener.get();
      stored = known;
    }
    return known;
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
      indexes.forEach((each, index) -> {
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
