package io.vicinal.api.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LikeMatcherTest {
  private static final List<String> LETTERS = List.of("a", "a", "a", "😀", "%");

  @Test
  void bothWaysMatchWhatTheRegularExpressionDoes() {
    SplittableRandom random = new SplittableRandom(7);
    int matched = 0;
    for (int trial = 0; trial < 1000; trial++) {
      StringBuilder pattern = new StringBuilder();
      StringBuilder regex = new StringBuilder();
      StringBuilder text = new StringBuilder();
      int length = random.nextInt(trial % 2 == 0 ? 6 : 200);
      for (int i = 0; i < length; i++) {
        String letter = LETTERS.get(random.nextInt(LETTERS.size()));
        if (random.nextInt(length) < 2) {
          pattern.append('%');
          regex.append(".*");
          text.append(letter.repeat(random.nextInt(4)));
        } else {
          boolean any = random.nextInt(4) == 0;
          pattern.append(any ? "_" : letter.replace("%", "\\%"));
          regex.append(any ? "." : letter);
          text.append(random.nextInt(length) == 0 ? "b".repeat(random.nextInt(3)) : letter);
        }
      }
      LikeMatcher matcher = LikeMatcher.of(pattern.toString());
      boolean expected = Pattern.matches(regex.toString(), text);

      assertThat(
              List.of(matcher.matches(text.toString()), matcher.matchesInOnePass(text.toString())))
          .as("%s on %s", pattern, text)
          .containsOnly(expected);
      matched += expected ? 1 : 0;
    }
    assertThat(matched).isBetween(100, 900);
  }

  @ParameterizedTest
  @ValueSource(ints = {31, 32, 510})
  void matchesAPatternThatAlmostFitsEverywhere(int pairs) {
    String pattern = "%" + "a_".repeat(pairs) + "b";
    String text = "a".repeat(20_000);

    assertThat(LikeMatcher.of(pattern).matches(text)).isFalse();
    assertThat(LikeMatcher.of(pattern).matches(text + "b")).isTrue();
    assertThat(LikeMatcher.of(pattern).matches(text + "ba")).isFalse();
    assertThat(LikeMatcher.of(pattern + "%").matches(text + "ba")).isTrue();
  }
}
