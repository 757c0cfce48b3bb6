package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A change of values.
 *
 * @param type of the results
 * @param function for values that are not null
 */
record Rewrite(AttributeType type, UnaryOperator<Object> function) {
  /** Null stays null. */
  @Nullable Object apply(@Nullable Object value) {
    return value == null ? null : function.apply(value);
  }
}
