package io.vicinal.tools.load;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.internal.convert.Policy;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.arrow.ValueConversion;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** Counts the values of one column that an import rounds, truncates or strips of zeros. */
final class LossCounts implements ScalarConverter.Losses {
  private final Map<ScalarType, Long> floats = new EnumMap<>(ScalarType.class);
  private long times;
  private long codes;
  private String lastCode = "";

  @Override
  public void add(Policy policy, AttributeType type, Object value) {
    if (policy == Policy.TRUNCATE_NANOS) {
      times++;
    } else if (policy == Policy.LEADING_ZEROS) {
      codes++;
      lastCode = value.toString();
    } else {
      floats.merge((ScalarType) type, 1L, Long::sum);
    }
  }

  /** Says what was lost. */
  void report(String column, Consumer<String> notes) {
    floats.forEach((type, count) ->
        notes.accept(
            "column '%s': %s values were rounded to %s"
                .formatted(column, count, TypeText.format(type))));
    if (codes > 0) {
      notes.accept(
          "column '%s': %s values such as %s lost a leading zero or +; a string column keeps it"
              .formatted(column, codes, ValueConversion.show(lastCode)));
    }
    if (times > 0) {
      notes.accept(
          "column '%s': %s values were truncated to microseconds".formatted(column, times));
    }
  }
}
