package io.vicinal.api.filter;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.internal.request.RequestMeter;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Fits a filter to a schema: checks names and types, and turns every literal into the class of the
 * attribute that it is compared with. The package's documentation says what an evaluator may rely
 * on.
 */
public final class FilterBinding {
  /**
   * The literal of a bound ARRAY_CONTAINS that no element can equal, on a list that takes nulls.
   * The condition is unknown where the list or an element is null, and otherwise false.
   */
  public static final Object NO_ELEMENT = new Object();

  /** Of the heap; each shard binds a copy of its own. */
  private static final long CONDITION_BYTES = 64;

  private static final long LITERAL_BYTES = 24;

  private final CollectionSchema schema;
  private final RequestMeter meter = RequestMeter.current();

  private FilterBinding(CollectionSchema schema) {
    this.schema = schema;
  }

  /**
   * An equivalent filter whose literals are of the classes of their attributes. Binding a bound
   * filter again changes nothing.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the fields that exist, or
   *     {@link ErrorCode#INVALID_FILTER}, naming the attribute, its type and the literal
   */
  public static Filter bind(Filter filter, CollectionSchema schema) {
    return new FilterBinding(schema).bind(filter);
  }

  /**
   * The type of a field's values; everything inside JSON is JSON.
   *
   * @throws VicinalException as {@link #bind(Filter, CollectionSchema)} does
   */
  public static AttributeType typeOf(FieldReference field, CollectionSchema schema) {
    FilterBinding binding = new FilterBinding(schema);
    return binding.target(binding.resolve(field));
  }

  /** Whether a node takes the filter as text: NaN has none, and length and depth have limits. */
  public static boolean isAccepted(Filter filter, CollectionSchema schema) {
    try {
      bind(FilterParser.parse(FilterText.toSql(filter)), schema);
      return true;
    } catch (VicinalException refused) {
      return false;
    }
  }

  private Filter bind(Filter filter) {
    meter.take(CONDITION_BYTES);
    if (filter instanceof Filter.Comparison comparison) {
      return comparison(comparison);
    }
    if (filter instanceof Filter.In in) {
      return in(in);
    }
    if (filter instanceof Filter.StartsWith like) {
      return new Filter.StartsWith(textField(like.field(), "LIKE"), like.prefix());
    }
    if (filter instanceof Filter.Like like) {
      return new Filter.Like(textField(like.field(), "LIKE"), like.pattern());
    }
    if (filter instanceof Filter.Match match) {
      return match(match);
    }
    if (filter instanceof Filter.CaseMapped mapped) {
      return new Filter.CaseMapped(mapped.letters(), onMappedText(mapped));
    }
    if (filter instanceof Filter.Is is) {
      return new Filter.Is(bind(is.operand()), is.truth());
    }
    if (filter instanceof Filter.IsNull isNull) {
      FieldReference field = resolve(isNull.field());
      if (!isNullableVector(field)) {
        target(field);
      }
      return new Filter.IsNull(field);
    }
    if (filter instanceof Filter.ArrayContains contains) {
      return arrayContains(contains);
    }
    if (filter instanceof Filter.And and) {
      return new Filter.And(and.operands().stream().map(this::bind).toList());
    }
    if (filter instanceof Filter.Or or) {
      return new Filter.Or(or.operands().stream().map(this::bind).toList());
    }
    return new Filter.Not(bind(((Filter.Not) filter).operand()));
  }

  private boolean isNullableVector(FieldReference field) {
    return field.path().isEmpty()
        && schema.findVectorField(field.name()).filter(VectorField::nullable).isPresent();
  }

  private Filter comparison(Filter.Comparison filter) {
    FieldReference field = resolve(filter.field());
    AttributeType type = comparable(field);
    if (type == ScalarType.JSON) {
      return new Filter.Comparison(field, filter.operator(), jsonLiteral(field, filter.literal()));
    }
    LiteralPlace place = place(field, type, filter.literal());
    Object value = place.value();
    if (value != null && place.exact()) {
      return new Filter.Comparison(field, filter.operator(), value);
    }
    return switch (filter.operator()) {
      case EQUAL -> never(field, type);
      case NOT_EQUAL -> unlessNull(field, type);
      case LESS, LESS_OR_EQUAL ->
          value == null
              ? never(field, type)
              : new Filter.Comparison(field, Operator.LESS_OR_EQUAL, value);
      case GREATER, GREATER_OR_EQUAL ->
          value == null
              ? unlessNull(field, type)
              : new Filter.Comparison(field, Operator.GREATER, value);
    };
  }

  private Filter in(Filter.In filter) {
    meter.take(LITERAL_BYTES * filter.literals().size());
    FieldReference field = resolve(filter.field());
    AttributeType type = comparable(field);
    List<Object> values = new ArrayList<>();
    for (Object literal : filter.literals()) {
      if (type == ScalarType.JSON) {
        values.add(jsonLiteral(field, literal));
        continue;
      }
      LiteralPlace place = place(field, type, literal);
      Object value = place.value();
      if (value != null && place.exact()) {
        values.add(value);
      }
    }
    return values.isEmpty() ? never(field, type) : new Filter.In(field, values);
  }

  /** Mapped text is a plain string whatever its column's type, so literals are not converted. */
  private Filter onMappedText(Filter.CaseMapped mapped) {
    FieldReference field = textField(mapped.field(), "ILIKE, lower or upper");
    if (mapped.condition() instanceof Filter.Comparison comparison) {
      requireString(field, comparison.literal());
      return new Filter.Comparison(field, comparison.operator(), comparison.literal());
    }
    if (mapped.condition() instanceof Filter.In in) {
      meter.take(LITERAL_BYTES * in.literals().size());
      in.literals().forEach(literal -> requireString(field, literal));
      return new Filter.In(field, in.literals());
    }
    return bind(mapped.condition());
  }

  private void requireString(FieldReference field, Object literal) {
    if (!(literal instanceof String)) {
      throw mismatch(field, target(field), describe(literal), "a string beside lower or upper");
    }
  }

  private FieldReference textField(FieldReference written, String operation) {
    FieldReference field = resolve(written);
    AttributeType type = comparable(field);
    if (LiteralPlace.comparedAs(type) != ScalarType.STRING && type != ScalarType.JSON) {
      throw mismatch(field, type, operation, "a STRING or JSON attribute");
    }
    return field;
  }

  private Filter match(Filter.Match filter) {
    FieldReference field = resolve(filter.field());
    AttributeType type = target(field);
    if (!field.path().isEmpty()) {
      throw mismatch(field, type, "MATCH at a path", "a string column with a text index");
    }
    TextField index = schema.textField(field.name());
    return new Filter.Match(
        field, filter.query(), Optional.of(index.analyzer()), index.normalization());
  }

  private Filter arrayContains(Filter.ArrayContains filter) {
    FieldReference field = resolve(filter.field());
    AttributeType type = target(field);
    if (type == ScalarType.JSON) {
      return new Filter.ArrayContains(field, jsonLiteral(field, filter.literal()));
    }
    if (!(type instanceof AttributeType.Array list) || !list.element().isOrdered()) {
      throw mismatch(
          field, type, "ARRAY_CONTAINS", "a list of comparable values, or a JSON attribute");
    }
    if (filter.literal().equals(NO_ELEMENT)) {
      return filter;
    }
    LiteralPlace place =
        LiteralPlace.of(list.element(), filter.literal())
            .orElseThrow(() ->
                mismatch(
                    field,
                    type,
                    describe(filter.literal()),
                    LiteralPlace.expected(list.element())));
    Object value = place.value();
    if (value != null && place.exact()) {
      return new Filter.ArrayContains(field, value);
    }
    if (list.nullableElements()) {
      return new Filter.ArrayContains(field, NO_ELEMENT);
    }
    // False unless the list is null, then unknown: no element can equal the literal.
    Filter any = new Filter.ArrayContains(field, LiteralPlace.lowest(list.element()));
    return new Filter.And(List.of(any, new Filter.Not(any)));
  }

  /** False, or unknown where the field is null. */
  private static Filter never(FieldReference field, AttributeType type) {
    return new Filter.Comparison(field, Operator.LESS, LiteralPlace.lowest(type));
  }

  /** True, or unknown where the field is null. */
  private static Filter unlessNull(FieldReference field, AttributeType type) {
    return new Filter.Comparison(field, Operator.GREATER_OR_EQUAL, LiteralPlace.lowest(type));
  }

  /** The type of a field that takes comparisons. */
  private AttributeType comparable(FieldReference field) {
    AttributeType type = target(field);
    if (type.isOrdered() || type == ScalarType.JSON) {
      return type;
    }
    if (type instanceof AttributeType.Array) {
      throw mismatch(field, type, "a comparison", "ARRAY_CONTAINS or IS NULL for a list");
    }
    boolean nested = type instanceof AttributeType.Struct || type instanceof AttributeType.Map;
    throw mismatch(
        field,
        type,
        "a comparison",
        nested ? "IS NULL, or a path to a value in it" : "IS NULL for binary values");
  }

  /** The reference by the stored name: {@code id} is the id unless a column is called so. */
  private FieldReference resolve(FieldReference field) {
    boolean id =
        field.equals(FieldReference.RECORD_ID)
            || (field.name().equals(CollectionSchema.ID)
                && !schema.layout().order().contains(CollectionSchema.ID));
    return id ? new FieldReference(schema.idColumn(), field.path()) : field;
  }

  private AttributeType target(FieldReference field) {
    AttributeType type = type(field.name());
    for (String step : field.path()) {
      type = inside(type, step, field);
    }
    return type;
  }

  private static AttributeType inside(AttributeType type, String step, FieldReference field) {
    if (type instanceof AttributeType.Struct struct) {
      return struct
          .findField(step)
          .orElseThrow(() -> mismatch(field, type, "'" + step + "'", "one of its fields"))
          .type();
    }
    if (type instanceof AttributeType.Map map
        && LiteralPlace.comparedAs(map.key()) == ScalarType.STRING) {
      return map.value();
    }
    if (type != ScalarType.JSON) {
      throw mismatch(
          field, type, "a path", "a path only into JSON, a struct, or a map with string keys");
    }
    return type;
  }

  private AttributeType type(String name) {
    if (name.equals(schema.idColumn())) {
      return schema.idType() == IdType.INT64 ? ScalarType.INT64 : ScalarType.STRING;
    }
    return schema.findAttribute(name).orElseThrow(() -> unknown(name)).type();
  }

  private VicinalException unknown(String name) {
    boolean vector = schema.findVectorField(name).map(VectorField::name).isPresent();
    List<String> known =
        schema.columns().stream()
            .filter(Attribute.class::isInstance)
            .map(TableColumn::name)
            .toList();
    return new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        (vector ? "'" + name + "' in a filter is a vector field" : "no field '" + name + "'")
            + "; a filter may use "
            + known);
  }

  private static LiteralPlace place(FieldReference field, AttributeType type, Object literal) {
    return LiteralPlace.of(type, literal)
        .orElseThrow(() -> mismatch(field, type, describe(literal), LiteralPlace.expected(type)));
  }

  private static Object jsonLiteral(FieldReference field, Object literal) {
    if (literal instanceof String
        || literal instanceof Boolean
        || literal instanceof Instant
        || literal instanceof DecimalLiteral) {
      return literal;
    }
    if (literal instanceof BigDecimal exact) {
      return Decimals.float64OrExact(exact);
    }
    if (literal instanceof Long || literal instanceof Integer) {
      return ((Number) literal).longValue();
    }
    if (literal instanceof Double || literal instanceof Float) {
      double number = ((Number) literal).doubleValue();
      if (Double.isFinite(number)) {
        return number + 0.0;
      }
    }
    throw mismatch(
        field,
        ScalarType.JSON,
        describe(literal),
        "a string, a finite number, TRUE or FALSE, or a TIMESTAMP");
  }

  private static String describe(Object literal) {
    if (literal instanceof String) {
      return "the string '" + literal + "'";
    }
    if (literal instanceof LocalDate) {
      return "the date " + literal;
    }
    if (literal instanceof Instant) {
      return "the timestamp " + literal;
    }
    return literal instanceof Number
        ? "the number " + literal
        : literal.toString().toUpperCase(Locale.ROOT);
  }

  private static VicinalException mismatch(
      FieldReference field, AttributeType type, String found, String expected) {
    return FilterErrors.invalid(
        "filter on '"
            + FilterText.name(field)
            + "', which is "
            + type
            + ": found "
            + found
            + "; expected "
            + expected);
  }
}
