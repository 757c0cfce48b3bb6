package io.vicinal.server.cli.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the flags that declare columns. A name with a colon in it is written in double quotes. */
public final class ColumnFlags {
  static final String PRECISION = "--precision";

  private static final Pattern NAMED =
      Pattern.compile("(?:\"((?:[^\"]|\"\")++)\"|([^:]+)):(.*)", Pattern.DOTALL);
  private static final Pattern VECTOR = Pattern.compile("(\\d{1,9}):([^:]*)(?::([^:]*))?");

  private static final String SEGMENT = "\"(?:[^\"]|\"\")++\"|[^.:\"]++";
  private static final Pattern PATH =
      Pattern.compile("(?:%1$s)(?:\\.(?:%1$s))*+".formatted(SEGMENT));
  private static final Pattern PATH_AND_VALUE =
      Pattern.compile("(" + PATH + "):(.+)", Pattern.DOTALL);

  /** A column or a field of a struct, and what a flag says of it. */
  record Assignment(List<String> path, String value) {}

  private ColumnFlags() {}

  /** The path of {@code COLUMN.FIELD}; a name with a dot in it is written in double quotes. */
  static List<String> path(String flag, String text) {
    if (!PATH.matcher(text).matches()) {
      throw invalid(flag, text, "a column or a path, as in author.name");
    }
    return Pattern.compile(SEGMENT)
        .matcher(text)
        .results()
        .map(each -> unquoted(each.group()))
        .toList();
  }

  /** The parts of {@code PATH:VALUE}. */
  static Assignment assignment(String flag, String text, String expected) {
    Matcher parts = PATH_AND_VALUE.matcher(text);
    if (!parts.matches()) {
      throw invalid(flag, text, expected);
    }
    return new Assignment(path(flag, parts.group(1)), parts.group(2));
  }

  /** A name without the double quotes that it may be written in. */
  static String unquoted(String name) {
    return name.length() > 1 && name.startsWith("\"") && name.endsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }

  /** The attribute of {@code FIELD:TYPE}. */
  public static Attribute attribute(String flag, String text) {
    Matcher named = NAMED.matcher(text);
    if (!named.matches()) {
      throw invalid(flag, text, "FIELD:TYPE, as in title:string");
    }
    return of(
        flag, text, () -> new Attribute(name(named), TypeNames.attributeType(named.group(3))));
  }

  /** The vector field of {@code FIELD:DIMENSION:METRIC}, and maybe the type of its components. */
  private static VectorField vector(String flag, String text) {
    Matcher named = NAMED.matcher(text);
    Matcher parts = VECTOR.matcher(named.matches() ? named.group(3) : "");
    if (!parts.matches()) {
      throw invalid(flag, text, "FIELD:DIMENSION:METRIC, as in v:384:cosine");
    }
    Metric metric = of(flag, text, () -> TypeNames.parse(Metric.class, parts.group(2)));
    String elements = Objects.requireNonNullElse(parts.group(3), "float32");
    return VectorField.of(name(named), Integer.parseInt(parts.group(1)), metric)
        .with(of(flag, text, () -> TypeNames.parse(ElementType.class, elements)));
  }

  /** The fields of a flag's texts, each in the precision that a {@code --precision} gives it. */
  static List<VectorField> vectors(String flag, List<String> texts, List<String> precisions) {
    List<VectorField> fields =
        new ArrayList<>(texts.stream().map(text -> vector(flag, text)).toList());
    List<String> names = fields.stream().map(VectorField::name).toList();
    for (String text : precisions) {
      Matcher named = NAMED.matcher(text);
      int place = named.matches() ? names.indexOf(name(named)) : -1;
      if (place < 0) {
        throw invalid(
            PRECISION, text, "FIELD:float16 or FIELD:float32, for a " + flag + " of " + names);
      }
      Precision precision =
          of(PRECISION, text, () -> TypeNames.parse(Precision.class, named.group(3)));
      fields.set(place, fields.get(place).with(precision));
    }
    return fields;
  }

  /** What a flag's text says; an error names the flag. */
  public static <T> T of(String flag, String text, Supplier<T> meaning) {
    try {
      return meaning.get();
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), "flag " + flag + " " + text + ": " + e.getMessage(), e);
    }
  }

  private static String name(Matcher named) {
    return named.group(1) == null ? named.group(2) : named.group(1).replace("\"\"", "\"");
  }

  private static VicinalException invalid(String flag, String text, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "flag " + flag + " " + text + "; expected " + expected);
  }
}
