package io.vicinal.protocol;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.NamedConstant;
import io.vicinal.protocol.json.Required;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value that a scan computes of its records: {@code {"function": "min", "field": "year"}}.
 *
 * @param function what is computed
 * @param field the id or an attribute, whose nulls are left out; absent to count the records
 */
public record AggregateJson(Kind function, @Nullable String field) {
  /** What can be computed. The least and the greatest of no values are null. */
  public enum Kind implements NamedConstant {
    COUNT,
    MIN,
    MAX
  }

  /** Refuses a JSON object without a function, and the least or greatest of no field. */
  public AggregateJson {
    function = Required.present(function, "function");
    if (field == null && function != Kind.COUNT) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "aggregate '" + text(function) + "' without the key 'field'; expected one");
    }
  }

  /** The name of its column, as in {@code count(*)} or {@code min(year)}. */
  public String column() {
    return text(function) + "(" + (field == null ? "*" : field) + ")";
  }

  private static String text(Kind function) {
    return function.name().toLowerCase(Locale.ROOT);
  }
}
