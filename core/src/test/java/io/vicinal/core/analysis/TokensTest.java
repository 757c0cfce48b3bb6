package io.vicinal.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TokensTest {
  private static final String SAMPLE =
      "The O'Neills' 3.5 kg wi-fi running; Häuser années casas città ruházat kitapları книги βιβλία"
          + " الكتاب کتاب‌ها किताबें বইগুলো หนังสือเล่มนี้ 東京都庁 한국어 😀";

  private static List<String> tokens(TextAnalyzer analyzer, String text) {
    List<String> tokens = new ArrayList<>();
    Tokens.split(
        new TextAnalysis(analyzer, TextNormalization.NONE),
        text,
        (bytes, from, to, position) ->
            tokens.add(position + ":" + new String(bytes, from, to - from, UTF_8)));
    return tokens;
  }

  @ParameterizedTest
  @CsvSource({
    "STANDARD, The Cats, 0:the 1:cats",
    "WHITESPACE, The Cats!, 0:The 1:Cats!",
    "ENGLISH, Cats of the world, 0:cat 3:world",
    "GERMAN, die Häuser, 1:haus",
    "CJK, 東京都 Tower, 0:東京 1:京都 2:tower",
    "BIGRAM, Ab😀, 0:ab 1:b😀",
    "TRIGRAM, KX-T7, 0:kx- 1:x-t 2:-t7"
  })
  void splitsATextAsItsAnalyzerSays(TextAnalyzer analyzer, String text, String expected) {
    assertThat(String.join(" ", tokens(analyzer, text))).isEqualTo(expected);
  }

  /** These terms are stored, so a change needs a new revision. */
  @ParameterizedTest
  @CsvSource({
    "ENGLISH, UNICODE, Cats making happy, 0:cat 1:make 1:^mak^ing 2:happi",
    "ENGLISH, NONE, making, 0:make",
    "GERMAN, UNICODE, Häusern, 0:haus 0:^haus^ern",
    "RUSSIAN, UNICODE, книгами, 0:книг 0:^книг^ами",
    "STANDARD, UNICODE, making, 0:making"
  })
  void addsTheWholeWordsThatHaveLongEndings(
      TextAnalyzer analyzer, TextNormalization normalization, String text, String expected) {
    WholeWords words = WholeWords.remembering(new TextAnalysis(analyzer, normalization));

    assertThat(String.join(" ", terms(words, text)).replace('\1', '^')).isEqualTo(expected);
    assertThat(words.split(text, (bytes, from, to, position) -> {}))
        .isEqualTo(tokens(analyzer, text).size());
  }

  /** A text that failed here could never be sealed. */
  @ParameterizedTest
  @EnumSource
  void givesAnyTextTheSameTermsWithAndWithoutRememberedWords(TextAnalyzer analyzer) {
    SplittableRandom random = Seed.ofRun().random();
    List<String> pieces = new ArrayList<>(List.of(SAMPLE.split("(?<= )|(?= )", -1)));
    pieces.addAll(List.of("ing", "ﬁ", "½", "_", "’", "\u00ad", "\u0301", "\1", "\ud801", "ﷺ", "İ"));
    pieces.addAll(List.of("𐐨".repeat(127), "a".repeat(250), "qwqw"));
    for (TextNormalization normalization : TextNormalization.values()) {
      TextAnalysis analysis = new TextAnalysis(analyzer, normalization);
      WholeWords remembering = WholeWords.remembering(analysis);
      for (int trial = 0; trial < Sample.of(20, 2000); trial++) {
        String text =
            random.ints(12, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());

        assertThat(terms(remembering, text))
            .as("%s, %s", text, Seed.ofRun())
            .isEqualTo(terms(WholeWords.of(analysis), text));
      }
    }
  }

  private static List<String> terms(WholeWords words, String text) {
    List<String> terms = new ArrayList<>();
    words.split(
        text,
        (bytes, from, to, position) ->
            terms.add(position + ":" + new String(bytes, from, to - from, UTF_8)));
    return terms;
  }

  /** If a new release of Lucene fails this, raise the revision with the golden file. */
  @Test
  void givesTheTokensOfItsRevision() {
    String all =
        Stream.of(TextAnalyzer.values())
            .map(each -> each.label() + " " + String.join("|", tokens(each, SAMPLE)) + "\n")
            .collect(Collectors.joining());

    assertThat(all)
        .isEqualTo(new String(GoldenFile.read("text/tokens-" + Tokens.REVISION + ".txt"), UTF_8));
  }
}
