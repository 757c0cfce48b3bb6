package io.vicinal.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NormalizedTextTest {
  private static final String LETTERS = "aeinouzIİıéèüñçøßệṩåάΐёйがぱ한국어कि़ोเล่มทำآ";
  private static final String OTHERS = " _'’-.\u00ad\u200e\u0301\u0327ﬁﬃ™²₂½Ａｶﾞ𝐀😀ﷺ㍿";

  private final SplittableRandom random = Seed.ofRun().random();

  private record Token(String term, int start, int end) {}

  private static List<Token> tokens(TextAnalysis analysis, String text) {
    List<Token> tokens = new ArrayList<>();
    Tokens.visit(
        analysis,
        text,
        (term, position, start, end) ->
            tokens.add(new Token(UTF_8.decode(term).toString(), start, end)));
    return tokens;
  }

  private static List<String> terms(TextAnalysis analysis, String text) {
    return tokens(analysis, text).stream().map(Token::term).toList();
  }

  private String draw(String alphabet) {
    int[] characters = alphabet.codePoints().toArray();
    int[] drawn =
        random.ints(random.nextInt(40), 0, characters.length).map(i -> characters[i]).toArray();
    return new String(drawn, 0, drawn.length);
  }

  private static Stream<TextAnalysis> normalizing() {
    return Stream.of(TextAnalyzer.values())
        .flatMap(analyzer ->
            Stream.of(TextNormalization.UNICODE, TextNormalization.UNACCENT)
                .map(each -> new TextAnalysis(analyzer, each)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "german+unicode | Herr Mu\u0308ller kam | Müller | Mu\u0308ller",
        "english+unicode | a conﬁguration ﬁle | configuration | conﬁguration",
        "english+unicode | ask O’Brien | O'Brien | O’Brien",
        "english+unicode | ask O'Brien | O´Brien | O'Brien",
        "english+unicode | very _important_ | important | important",
        "english+unicode | __very important__ word | important | important",
        "english+unicode | call snake_case | snake_case | snake_case",
        "english+unicode | a hy\u00adphen\u00adated word | hyphenated | hy\u00adphen\u00adated",
        "english+unicode | \u200eleft\u200f right | left | left",
        "english+unicode | ＦＵＬＬ ｗｉｄｔｈ | width | ｗｉｄｔｈ",
        "english+unicode | 𝐁𝐨𝐥𝐝 𝐭𝐞𝐱𝐭 | text | 𝐭𝐞𝐱𝐭",
        "english+unicode | less CO₂ now | co2 | CO₂",
        "english+unicode | on Windows™ only | windows | Windows",
        "english+unicode | a claim¹ here | claim | claim",
        "french+unicode | de l’e\u0301te\u0301 indien | indien | indien",
        "cjk+unicode | a ｶﾞｽ b | ガス | ｶﾞｽ",
        "standard+unicode | a \u1112\u1161\u11ab\u1100\u1173\u11af b | 한글 |"
            + " \u1112\u1161\u11ab\u1100\u1173\u11af",
        "trigram+unicode | oﬃce | ice | ﬃce",
        "whitespace+unicode | an _id and e‑mail | e-mail | e‑mail",
        "english+unaccent | her résumés | resume | résumés",
        "standard+unaccent | in Łódź today | lodz | Łódź",
        "standard+unaccent | Straße 5 | strasse | Straße",
        "standard+unaccent | στην Αθήνα | αθηνα | Αθήνα",
        "standard+unaccent | η ΟΔΌΣ μας | οδος | ΟΔΌΣ",
        "turkish+unaccent | güzel İstanbul | istanbul | İstanbul"
      })
  void findsWhatLooksAlikeAndPointsIntoTheStoredText(
      String label, String text, String query, String marked) {
    TextAnalysis analysis = TextAnalysis.find(label).orElseThrow();
    List<String> wanted = terms(analysis, query);

    assertThat(wanted).hasSize(1);
    assertThat(tokens(analysis, text).stream().filter(token -> wanted.contains(token.term())))
        .map(token -> text.substring(token.start(), token.end()))
        .containsExactly(marked);
  }

  @ParameterizedTest
  @CsvSource({
    "standard, ﬁle, file",
    "standard+unicode, résumé, resume",
    "standard+unicode, snake_case, snake case",
    "whitespace+unicode, _id, id",
    "standard+unaccent, мой, мои",
    "standard+unaccent, が, か"
  })
  void keepsApartWhatDiffers(String label, String one, String other) {
    TextAnalysis analysis = TextAnalysis.find(label).orElseThrow();

    assertThat(terms(analysis, one)).isNotEqualTo(terms(analysis, other));
  }

  @Test
  void leavesThaiWordsAsTheDictionaryKnowsThem() {
    String text = "ฉันทำงานและดื่มน้ำที่บ้าน";

    assertThat(tokens(new TextAnalysis(TextAnalyzer.THAI, TextNormalization.UNICODE), text))
        .isEqualTo(tokens(new TextAnalysis(TextAnalyzer.THAI, TextNormalization.NONE), text));
  }

  @Test
  void givesComposedAndDecomposedLettersTheSameTerms() {
    normalizing()
        .forEach(analysis -> {
          for (int trial = 0; trial < Sample.of(25, 100); trial++) {
            String text = draw(LETTERS + "   _");
            assertThat(terms(analysis, Normalizer.normalize(text, Normalizer.Form.NFD)))
                .as("%s of '%s', %s", analysis, text, Seed.ofRun())
                .isEqualTo(terms(analysis, Normalizer.normalize(text, Normalizer.Form.NFC)));
          }
        });
  }

  @Test
  void offsetsNeverFallAndStayInsideTheStoredText() {
    normalizing()
        .forEach(analysis -> {
          for (int trial = 0; trial < Sample.of(25, 100); trial++) {
            String text = draw(LETTERS + OTHERS);
            int start = 0;
            for (Token token : tokens(analysis, text)) {
              assertThat(List.of(start, token.start(), token.end() - 1, text.length() - 1))
                  .as("%s of '%s', %s", analysis, text, Seed.ofRun())
                  .isSorted();
              start = token.start();
            }
          }
        });
  }

  @Test
  void takesAMillionMarksOnOneLetter() {
    TextAnalysis analysis = new TextAnalysis(TextAnalyzer.STANDARD, TextNormalization.UNICODE);

    assertThat(terms(analysis, "a" + "\u0301\u0327".repeat(500_000) + " end")).endsWith("end");
  }

  /** If a change of the forms fails this, raise the revision of the tokens with the golden file. */
  @Test
  void givesTheFormsOfItsRevision() {
    String text = LETTERS + OTHERS;
    String all =
        Stream.of("standard+unicode", "standard+unaccent", "whitespace+unicode", "turkish+unaccent")
            .map(label ->
                label
                    + " "
                    + NormalizedText.of(text, TextAnalysis.find(label).orElseThrow()).text()
                    + "\n")
            .collect(Collectors.joining());

    assertThat(all)
        .isEqualTo(new String(GoldenFile.read("text/forms-" + Tokens.REVISION + ".txt"), UTF_8));
  }
}
