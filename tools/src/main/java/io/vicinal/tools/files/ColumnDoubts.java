package io.vicinal.tools.files;

import io.vicinal.arrow.ValueConversion;
import io.vicinal.tools.files.ValueProfile.Kind;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Counts the kinds of a column's values, to explain a type that the user will not expect. */
final class ColumnDoubts {
  /** Dates and amounts as a spreadsheet displays them. */
  private static final Pattern FORMATTED =
      Pattern.compile(
          "(\\d\\d?[-./ ](\\d\\d?|\\p{L}{3})[-./ ]\\d{4}|\\d{1,4}/\\d\\d?/\\d\\d?)( \\d\\d?:.*)?"
              + "|-?\\p{Sc}\\h?-?\\d[\\d.,]*|-?\\d[\\d.,]*\\h?[%\\p{Sc}]");

  private final Map<Kind, Tally> kinds = new EnumMap<>(Kind.class);
  private final Tally ambiguous = new Tally();
  private final Tally formatted = new Tally();
  private boolean decimalPoints;

  /** Some values, and where the first of them is. */
  private static final class Tally {
    private long count;
    private String first = "";

    void add(Object value, RowReader rows) {
      if (count++ == 0) {
        first = rows.place() + " has " + ValueConversion.show(value);
      }
    }
  }

  /** Counts a value of the current row. */
  void add(Kind kind, Object value, RowReader rows) {
    kinds.computeIfAbsent(kind, unused -> new Tally()).add(value, rows);
    if (kind == Kind.STRING && FORMATTED.matcher(value.toString().strip()).matches()) {
      formatted.add(value, rows);
    }
    if (kind == Kind.NUMBER
        && !decimalPoints
        && value instanceof String text
        && text.contains(".")) {
      decimalPoints = !Separators.isAmbiguous(text.strip());
      ambiguous.add(text, rows);
    }
  }

  /** Whether at least half of the values are numbers, and some have separators that are unread. */
  private boolean hasSeparators() {
    long separated = count(Kind.SEPARATED_NUMBER);
    return separated > 0 && 2 * (separated + count(Kind.NUMBER)) >= total();
  }

  /** The first number with a point, if each point in the column may separate thousands. */
  Optional<String> ambiguousNumber() {
    return ambiguous.count > 0 && !decimalPoints && kinds.size() == 1
        ? Optional.of(ambiguous.first)
        : Optional.empty();
  }

  /** Why a column that fell back to text or JSON lacks the type of most of its values. */
  Optional<String> reason() {
    if (hasSeparators()) {
      Tally separated = Objects.requireNonNull(kinds.get(Kind.SEPARATED_NUMBER));
      return Optional.of(separated.first + ". " + Separators.REMEDY);
    }
    if (2 * formatted.count > total()) {
      return Optional.of(
          formatted.first + ". To compare by value, write dates as 2026-01-31 and numbers bare");
    }
    return kinds.keySet().stream()
        .filter(kind -> kind != Kind.STRING && 2 * count(kind) >= total())
        .filter(kind -> !kinds.containsKey(Kind.CODE))
        .findFirst()
        .flatMap(this::exception);
  }

  private Optional<String> exception(Kind usual) {
    return kinds.entrySet().stream()
        .filter(each -> each.getKey() != usual)
        .map(Map.Entry::getValue)
        .min(Comparator.comparingLong(tally -> tally.count))
        .map(odd ->
            "%s, while %s of %s values are %ss. Correct the others, or name them with --null"
                .formatted(
                    odd.first,
                    count(usual),
                    total(),
                    usual.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
  }

  private long count(Kind kind) {
    Tally tally = kinds.get(kind);
    return tally == null ? 0 : tally.count;
  }

  private long total() {
    return kinds.values().stream().mapToLong(tally -> tally.count).sum();
  }
}
