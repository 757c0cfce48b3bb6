package io.vicinal.core.rows;

import io.vicinal.api.Attribute;
import io.vicinal.api.VectorRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the ids and some attributes of single rows of a batch from verified copies of its blocks.
 * Unlike a mapping, these need no check at each read. Immutable.
 */
public final class CachedRecords {
  private final CachedColumn ids;
  private final CachedAttribute[] attributes;

  private CachedRecords(CachedColumn ids, CachedAttribute[] attributes) {
    this.ids = ids;
    this.attributes = attributes;
  }

  /**
   * Empty unless the batch is aligned, and has a flat column with validity bits for each attribute.
   *
   * @param storedName the column that has the values of an attribute as they are, if any has
   */
  static Optional<CachedRecords> of(
      BatchLayout layout, List<Attribute> wanted, Function<String, Optional<String>> storedName) {
    if (!layout.isAligned()) {
      return Optional.empty();
    }
    CachedAttribute[] attributes = new CachedAttribute[wanted.size()];
    for (int i = 0; i < attributes.length; i++) {
      Attribute attribute = wanted.get(i);
      Optional<CachedAttribute> found =
          storedName.apply(attribute.name()).flatMap(name -> layout.locateFlat(name, attribute));
      if (found.isEmpty()) {
        return Optional.empty();
      }
      attributes[i] = found.get();
    }
    return Optional.of(new CachedRecords(layout.locateIds(), attributes));
  }

  /** The record in a row of the batch. */
  public VectorRecord read(int row) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (CachedAttribute each : attributes) {
      Object value = each.read(row);
      if (value != null) {
        values.put(each.attribute().name(), value);
      }
    }
    return new VectorRecord(ids.id(row), Map.of(), values);
  }

  /**
   * Loads one {@linkplain RowGroup#prefetch step} of {@link #read} into the processor's cache. The
   * caller keeps the result, or the compiler drops the loads.
   */
  public int touch(int row, int step) {
    int touched = ids.touchId(row, step);
    for (CachedAttribute each : attributes) {
      touched += each.touch(row, step);
    }
    return touched;
  }
}
