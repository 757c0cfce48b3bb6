/**
 * The filter language: a subset of SQL's WHERE over attributes and the id.
 *
 * <h2>Text</h2>
 *
 * <pre>{@code
 * filter    = and { OR and }
 * and       = not { AND not }
 * not       = NOT not | primary [IS [NOT] ( TRUE | FALSE )]
 * primary   = '(' filter ')' | ARRAY_CONTAINS '(' field ',' literal ')' | predicate
 *           | TRUE | FALSE
 * predicate = value ( = | == | <> | != | < | <= | > | >= ) literal
 *           | value [NOT] IN '(' literal { ',' literal } ')'
 *           | value [NOT] BETWEEN literal AND literal
 *           | value [NOT] ( LIKE | ILIKE ) string [ESCAPE string]
 *           | field [NOT] MATCH [ ANY | ALL | PHRASE ] string
 *           | value IS [NOT] NULL
 *           | field                                  -- as field = TRUE
 * value     = field | ( LOWER | UPPER ) '(' field ')'
 * field     = name { '.' name }
 * name      = letters, digits and _ | "anything" | `anything`
 * literal   = integer | decimal | string | TRUE | FALSE | DATE string | TIMESTAMP string
 *           | DECIMAL string
 *           | ( LOWER | UPPER ) '(' string ')'
 * }</pre>
 *
 * <p>Keywords may be in any case, names may not. A string is in single quotes; a quote inside is
 * doubled. In LIKE, {@code %} matches any text and {@code _} one code point. A path, as in {@code
 * payload.author.name}, leads into a struct, a map with string keys or a JSON attribute. {@code id}
 * is the id of the record unless the table has a column of that name. {@link
 * io.vicinal.api.filter.FilterParser} reads this, {@link io.vicinal.api.filter.FilterText} prints
 * it, and filters travel between processes as this text.
 *
 * <h2>Meaning</h2>
 *
 * <p>What evaluators of a filter bound by {@link io.vicinal.api.filter.FilterBinding} implement:
 *
 * <ul>
 *   <li>Three-valued logic: a condition on a null attribute is unknown, except IS NULL. NOT of
 *       unknown is unknown; AND is false if any operand is false, else unknown if any is unknown;
 *       OR likewise with true. A record passes where the filter is true. {@code NOT IN} is the
 *       negation of IN, and no literal is null.
 *   <li>IS TRUE and IS FALSE are false where their operand is unknown.
 *   <li>LOWER, UPPER and ILIKE map text as {@link io.vicinal.api.filter.LetterCase} says.
 *   <li>MATCH analyzes the value and the string as the column's text index does, and compares their
 *       terms as {@link io.vicinal.api.MatchQuery} says. It is false for a string without terms.
 *   <li>A literal has the class of its attribute, so both sides of a comparison are of one type.
 *   <li>Integers are compared exactly, whatever the literal: {@code int32 < 3000000000} is true of
 *       every value, {@code int32 = 2.5} of none, and {@code int64 = 9007199254740993.0} of one,
 *       though no float64 is that number; but a literal that is nearer to 0 than any float64 is 0.
 *       The binding rewrites such comparisons to ones with a value of the type.
 *   <li>A literal compared with a float is rounded to the nearest value of the attribute's type
 *       first: {@code float32 = 0.1} finds the float32 nearest to 0.1. A literal beyond the type's
 *       range is not rounded to infinity. {@code -0.0 = 0.0}; NaN equals itself and is above every
 *       other number, infinity included, as in Spark SQL.
 *   <li>Strings are compared by code point ({@link io.vicinal.api.CodePointOrder}), without
 *       normalisation or locale. {@code FALSE < TRUE}.
 *   <li>A string compared with a date or timestamp is read as one; a date compared with a timestamp
 *       is its first instant in UTC. Timestamps finer than a microsecond are compared exactly.
 *   <li>Decimals are compared exactly with the number as it is written. A timestamp without a zone
 *       is compared as if it were in UTC, a time with a string such as {@code '12:30:00'}.
 *   <li>Binary values, variants, lists, maps and structs have no order: they take IS NULL, lists
 *       ARRAY_CONTAINS too, which is unknown if it finds no match and a null element. The value at
 *       a path is null where anything on the way is, or a map lacks the key.
 *   <li>A nullable vector field takes IS NULL.
 *   <li>JSON: the value at a path is null where the attribute is null, a key is missing, a step
 *       leads into anything but an object, or JSON says null. Without a path it is the document. It
 *       compares only with a literal of its own kind (string, number, boolean), otherwise the
 *       condition is unknown, as for arrays and objects. A JSON number is an int64 if written
 *       without fraction and exponent and within range, else the nearest float64; numbers compare
 *       by their exact values. ARRAY_CONTAINS is unknown unless the value is an array; elements of
 *       another kind than the literal's differ from it. Of keys that occur twice the last counts.
 *   <li>In JSON, a TIMESTAMP literal compares with the strings that spell a timestamp, and a
 *       DECIMAL literal with numbers and with the strings that spell one. Both stay as they are
 *       when bound.
 *   <li>Bound literals are Boolean, Integer, Long, Float, Double, BigDecimal, String, LocalDate,
 *       LocalTime or Instant: never NaN, never -0.0; dates and timestamps are such that the
 *       attribute can hold; for JSON Boolean, Long, Double (finite), BigDecimal or String. For
 *       lists see also {@link io.vicinal.api.filter.FilterBinding#NO_ELEMENT}.
 * </ul>
 */
@NullMarked
package io.vicinal.api.filter;

import org.jspecify.annotations.NullMarked;
