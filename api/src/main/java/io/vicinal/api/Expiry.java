package io.vicinal.api;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A time to live. A database deletes a record soon after it has expired, as {@link
 * VectorCollection#deleteWhere} does. A collection keeps this in the properties {@value #COLUMN}
 * and {@value #AFTER}.
 *
 * @param column a timestamp attribute; a record without a value never expires
 * @param after how long after that time a record expires, from zero to 100 years
 */
public record Expiry(String column, Duration after) {
  /** The property that names the column. */
  public static final String COLUMN = "expiry.column";

  /** The property with the duration, in ISO 8601. */
  public static final String AFTER = "expiry.after";

  private static final Duration LONGEST = Duration.ofDays(36_525);

  /** Refuses a duration outside its range. */
  public Expiry {
    if (after.isNegative() || after.compareTo(LONGEST) > 0) {
      throw wrongDuration(after.toString());
    }
  }

  /**
   * That of a collection; empty without either property.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if one is missing or wrong
   */
  public static Optional<Expiry> in(CollectionSchema schema) {
    String column = schema.layout().properties().get(COLUMN);
    String after = schema.layout().properties().get(AFTER);
    if (column == null && after == null) {
      return Optional.empty();
    }
    if (column == null || after == null) {
      throw refusal(
          "'%s' is missing; set or remove '%s' and '%s' together"
              .formatted(column == null ? COLUMN : AFTER, COLUMN, AFTER));
    }
    List<String> possible =
        schema.attributes().stream()
            .filter(each -> each.type() == ScalarType.TIMESTAMP)
            .map(Attribute::name)
            .toList();
    if (!possible.contains(column)) {
      throw refusal(
          "'%s' is '%s'; expected a timestamp with a time zone, which are %s, or neither property"
              .formatted(COLUMN, Printable.of(column), possible));
    }
    try {
      return Optional.of(new Expiry(column, Duration.parse(after)));
    } catch (DateTimeParseException e) {
      throw wrongDuration(after);
    }
  }

  /** Whether a property is one of the two. */
  public static boolean isSetting(String property) {
    return property.equals(COLUMN) || property.equals(AFTER);
  }

  /**
   * A schema with this in its properties.
   *
   * @throws VicinalException as {@link #in} does
   */
  public CollectionSchema applyTo(CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    properties.putAll(Map.of(COLUMN, column, AFTER, after.toString()));
    CollectionSchema applied = schema.withLayout(schema.layout().withProperties(properties));
    in(applied);
    return applied;
  }

  /** Passes the records that have expired at some time. */
  public Filter expiredAt(Instant now) {
    return new Filter.Comparison(
        FieldReference.of(column),
        Filter.Operator.LESS_OR_EQUAL,
        now.minus(after).truncatedTo(ChronoUnit.MICROS));
  }

  private static VicinalException wrongDuration(String value) {
    return refusal(
        "'%s' is '%s'; expected an ISO 8601 duration from PT0S to P%dD, such as P30D"
            .formatted(AFTER, Printable.of(value), LONGEST.toDays()));
  }

  private static VicinalException refusal(String why) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "Cannot expire records: " + why);
  }
}
