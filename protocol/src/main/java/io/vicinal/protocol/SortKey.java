package io.vicinal.protocol;

import io.vicinal.api.SortField;
import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * Something that a scan is ordered by: {@code {"field": "year", "descending": true}}. Values
 * compare as they do in filters.
 *
 * @param field the id or an attribute
 * @param descending whether the greatest come first; the least do if absent
 * @param nullsFirst whether records without a value come first; they come last if absent
 */
public record SortKey(String field, @Nullable Boolean descending, @Nullable Boolean nullsFirst) {
  /** Refuses a JSON object without a field. */
  public SortKey {
    field = Required.present(field, "field");
  }

  /** The JSON form of a field. */
  public static SortKey of(SortField sort) {
    return new SortKey(sort.field(), sort.descending(), sort.nullsFirst());
  }

  /** The field. */
  public SortField toField() {
    return new SortField(field, descends(), beginsWithNulls());
  }

  /** Whether the greatest come first. */
  public boolean descends() {
    return Boolean.TRUE.equals(descending);
  }

  /** Whether records without a value come first. */
  public boolean beginsWithNulls() {
    return Boolean.TRUE.equals(nullsFirst);
  }

  /** As SQL says it. */
  @Override
  public String toString() {
    return field
        + (descends() ? " DESC" : " ASC")
        + (beginsWithNulls() ? " NULLS FIRST" : " NULLS LAST");
  }
}
