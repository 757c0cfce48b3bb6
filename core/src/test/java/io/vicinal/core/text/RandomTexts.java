package io.vicinal.core.text;

import io.vicinal.api.MatchQuery;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes texts whose words are as unevenly frequent as those of a language. */
public record RandomTexts(SplittableRandom random) {
  private static final List<String> COMMON =
      List.of("the", "Cats", "cat", "of", "Überführung", "x");

  private String word() {
    int rank = (int) Math.exp(random.nextDouble(Math.log(3000))) - 1;
    // The long ones are alike in more than their first eight bytes.
    return rank < COMMON.size()
        ? COMMON.get(rank)
        : (rank % 3 == 0 ? "internationalw" : "w") + rank;
  }

  private String words(int count) {
    return Stream.generate(this::word).limit(count).collect(Collectors.joining(" "));
  }

  /** Some are empty, and a few are long enough to have a word hundreds of times. */
  public String text() {
    return words(random.nextInt(200) == 0 ? 4000 : (int) Math.exp(random.nextDouble(4.5)) - 1);
  }

  public MatchQuery query() {
    MatchQuery.Operator operator = List.of(MatchQuery.Operator.values()).get(random.nextInt(3));
    return new MatchQuery(
        words(random.nextInt(1, operator == MatchQuery.Operator.ANY ? 12 : 4)), operator);
  }
}
