package io.vicinal.api.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.internal.text.LikeMatcher;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LikeTest {
  private static final Map<String, String> REGEX =
      Map.of("%", ".*", "_", ".", "!%", "%", "!_", "_", "a", "a", "😀", "😀", "\\", "\\\\");

  @Test
  void matchesWhatTheRegularExpressionDoesAndIsPrintedBack() {
    List<String> symbols = REGEX.keySet().stream().sorted().toList();
    SplittableRandom random = new SplittableRandom(7);
    for (int trial = 0; trial < 2000; trial++) {
      List<String> pattern = some(symbols, random);
      Filter filter = FilterParser.parse("x LIKE '" + String.join("", pattern) + "' ESCAPE '!'");
      Pattern regex =
          Pattern.compile(
              pattern.stream().map(REGEX::get).collect(Collectors.joining()), Pattern.DOTALL);
      assertThat(FilterParser.parse(FilterText.toSql(filter))).isEqualTo(filter);
      for (int i = 0; i < 20; i++) {
        String text = String.join("", some(List.of("a", "a", "😀", "%", "_", "\\", "\n"), random));
        assertThat(matches(filter, text))
            .as("%s on %s", filter, text)
            .isEqualTo(regex.matcher(text).matches());
      }
    }
  }

  @Test
  void endsOnAPatternThatMakesARegularExpressionExplode() {
    assertThat(LikeMatcher.of("%a".repeat(500) + "b").matches("a".repeat(10_000))).isFalse();
  }

  private static List<String> some(List<String> symbols, SplittableRandom random) {
    return random.ints(random.nextInt(6), 0, symbols.size()).mapToObj(symbols::get).toList();
  }

  private static boolean matches(Filter filter, String text) {
    if (filter instanceof Filter.Like like) {
      return LikeMatcher.of(like.pattern()).matches(text);
    }
    return filter instanceof Filter.StartsWith start
        ? text.startsWith(start.prefix())
        : ((Filter.Comparison) filter).literal().equals(text);
  }
}
