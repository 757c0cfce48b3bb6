package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Highlight;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Matches and highlights in single texts. */
class TextMatcherTest {
  private static final List<String> WORDS =
      List.of(
          "the", "de", "Cats", "l'ami", "東京都", "ｶﾞｷﾞ", "𠮷野", "😀", "İç", "ภาษาไทย", "کتاب‌ها",
          "<b>");

  private final SplittableRandom random = Seed.ofRun().random();

  private static QueryTerms terms(MatchQuery query, TextAnalyzer analyzer) {
    return QueryTerms.of(query, TextField.of("text", analyzer));
  }

  private static List<Highlight> mark(QueryTerms query, String text, OffsetUnit unit) {
    return new Highlighter(List.of(new TextMatcher(query)), unit).mark(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ENGLISH  | ANY    | hunted whale  | [Whales] in the <b>[hunt]</b>
          ENGLISH  | ALL    | hunted whale  | [whale], no [hunts], [whale]
          ENGLISH  | ALL    | hunted whale  | a whale alone
          ENGLISH  | PHRASE | red fox       | red, [red foxes] and a fox: [Red-fox]
          ENGLISH  | PHRASE | the war of ys | a [war and ys], war ys, [war for ys]
          STANDARD | PHRASE | a a           | [a a a] b a
          ENGLISH  | ANY    | the           | the end
          TRIGRAM  | ANY    | ps-lx35       | Sony [PS-LX3]1, [x35]
          CJK      | ANY    | 東京都        | 𠮷の[東京都]と[京都]
          """)
  void marksWhatTheOperatorMatches(
      TextAnalyzer analyzer, Operator operator, String query, String marked) {
    StringBuilder text = new StringBuilder(marked.replace("[", "").replace("]", ""));
    List<Highlight> ranges =
        mark(terms(new MatchQuery(query, operator), analyzer), text.toString(), OffsetUnit.UTF16);

    for (int i = ranges.size() - 1; i >= 0; i--) {
      text.insert(ranges.get(i).end(), ']').insert(ranges.get(i).start(), '[');
    }
    assertThat(text).hasToString(marked);
  }

  @Test
  void matchesWhatLuceneFinds() throws IOException {
    RandomTexts texts = new RandomTexts(random);
    Map<Long, String> all = new HashMap<>();
    IntStream.range(0, 200).forEach(id -> all.put((long) id, texts.text()));
    TextField field = TextField.of("text", TextAnalyzer.ENGLISH);
    LuceneOracle lucene = new LuceneOracle(all, field);

    for (int trial = 0; trial < Sample.of(20, 60); trial++) {
      MatchQuery query = texts.query();
      TextMatcher matcher = new TextMatcher(QueryTerms.of(query, field));
      assertThat(
              all.entrySet().stream()
                  .filter(each -> matcher.matches(each.getValue()))
                  .map(Map.Entry::getKey))
          .as("%s, %s", query, Seed.ofRun())
          .containsExactlyInAnyOrderElementsOf(lucene.scores(query).keySet());
    }
  }

  private String words(int most) {
    return Stream.generate(() -> WORDS.get(random.nextInt(WORDS.size())))
        .limit(random.nextInt(1, most))
        .collect(Collectors.joining(random.nextInt(4) == 0 ? "" : " "));
  }

  @ParameterizedTest
  @EnumSource
  void agreesWithTheIndexAndMarksTheSamePartsInEveryUnit(TextAnalyzer analyzer) {
    List<String> texts = Stream.generate(() -> words(20)).limit(30).toList();
    TextColumn column =
        new TextColumn(
            new TextAnalysis(analyzer, TextNormalization.NONE),
            texts.size(),
            (from, visitor) -> {
              int row = from;
              while (row < texts.size() && visitor.visit(row, texts.get(row))) {
                row++;
              }
            });
    List<TextIndex> index =
        TextIndexes.growing().covering("text", column, MemoryBudget.ofHeap(1L << 30));

    for (int trial = 0; trial < Sample.of(6, 15); trial++) {
      MatchQuery asked = new MatchQuery(words(4), List.of(Operator.values()).get(trial % 3));
      QueryTerms query = terms(asked, analyzer);
      assertThat(new MatchingRows(query, index).find().toArray())
          .as("%s, %s", asked, Seed.ofRun())
          .isEqualTo(
              IntStream.range(0, texts.size())
                  .filter(row -> !parts(query, texts.get(row)).isEmpty())
                  .toArray());
    }
  }

  private static List<String> parts(QueryTerms query, String text) {
    List<String> parts =
        mark(query, text, OffsetUnit.UTF16).stream()
            .map(each -> text.substring(each.start(), each.end()))
            .toList();
    int[] points = text.codePoints().toArray();
    byte[] bytes = text.getBytes(UTF_8);
    assertThat(mark(query, text, OffsetUnit.CODE_POINTS))
        .map(each -> new String(points, each.start(), each.end() - each.start()))
        .isEqualTo(parts);
    assertThat(mark(query, text, OffsetUnit.UTF8))
        .map(each -> new String(Arrays.copyOfRange(bytes, each.start(), each.end()), UTF_8))
        .isEqualTo(parts);
    return parts;
  }
}
