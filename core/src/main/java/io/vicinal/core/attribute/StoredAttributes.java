package io.vicinal.core.attribute;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Looks keys up in the attribute indexes that a segment stores. Thread safe. */
public final class StoredAttributes {
  /** Those of a segment that stores none. */
  public static final StoredAttributes NONE = new StoredAttributes(field -> List.of());

  /** The runs of a field, which have all rows; none if it is not stored. */
  private final Function<IndexedField, List<SortedRun>> runs;

  StoredAttributes(Function<IndexedField, List<SortedRun>> runs) {
    this.runs = runs;
  }

  /** Those of the first {@code rows} that have one of some keys; empty if that is not stored. */
  public Optional<Postings> find(IndexedField field, KeyRanges keys, int rows) {
    List<SortedRun> all = runs.apply(field);
    return all.isEmpty() ? Optional.empty() : Optional.of(new Postings(all, keys, rows));
  }
}
