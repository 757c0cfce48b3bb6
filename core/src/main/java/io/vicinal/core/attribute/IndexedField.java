package io.vicinal.core.attribute;

import io.vicinal.api.filter.FieldReference;

/**
 * What an index is of.
 *
 * @param reference an attribute, the id, or a place inside an attribute
 * @param kind which of its values
 */
public record IndexedField(FieldReference reference, Kind kind) {
  /** A whole column. */
  public static IndexedField of(String column, Kind kind) {
    return new IndexedField(FieldReference.of(column), kind);
  }

  /** Which values of a field are indexed. */
  public enum Kind {
    /** The value itself: each row has one key, also where it is null. */
    VALUE,
    /** The elements of a list: a row has any number of keys. */
    ELEMENTS
  }
}
