package io.vicinal.stores;

import io.vicinal.api.filter.Filter.Operator;
import java.util.Collection;

/**
 * A framework's condition on metadata.
 *
 * <p>Unlike in SQL, a condition is true or false, and never unknown. A test of a value is false if
 * the document lacks the key, or if the key's value has another type. Its negation is then true.
 */
public sealed interface MetadataFilter {
  /** The key's value compares with this value as the operator says. */
  record Compare(String key, Operator operator, Object value) implements MetadataFilter {}

  /** The key's value equals one of these values, which may have different types. */
  record In(String key, Collection<?> values) implements MetadataFilter {}

  /** The key's value is a string that contains this text. */
  record Contains(String key, String text) implements MetadataFilter {}

  /** The document lacks the key, or its value is null. */
  record Missing(String key) implements MetadataFilter {}

  /** Matches in a search as its operand does, but is too weak a reason to delete a document. */
  record Presumed(MetadataFilter operand) implements MetadataFilter {}

  /** Both sides are true. */
  record And(MetadataFilter left, MetadataFilter right) implements MetadataFilter {}

  /** At least one side is true. */
  record Or(MetadataFilter left, MetadataFilter right) implements MetadataFilter {}

  /** The operand is false. */
  record Not(MetadataFilter operand) implements MetadataFilter {}
}
