package io.vicinal.core.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.internal.rules.TextAnalysis;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Fails on a Java that gives a text other tokens than Java 17 does. Replicas would disagree on a
 * delete by filter, and a search would miss the terms that another Java has indexed.
 */
class JavaReleasesTest {
  /** Each # stands for a character: alone, in words, and beside marks, digits, Thai and Han. */
  private static final String CONTEXTS = "# m#X #\u0301\u0323 e#\u0301 #_# 1#1 ไทย#ไทย. 日##";

  /** The checksums are those of a run on Java 17. */
  @ParameterizedTest
  @CsvSource({
    "turkish+unaccent, 235590198",
    "whitespace+unicode, 2235857322",
    "trigram, 1760797177",
    "thai, 3378584507"
  })
  void everyCharacterGetsTheTokensOfJava17(String label, long expected) {
    TextAnalysis analysis = TextAnalysis.find(label).orElseThrow();
    CRC32 checksum = new CRC32();

    IntStream.concat(IntStream.range(0, 0x20000), IntStream.range(0x2A600, 0x32400))
        .forEach(character ->
            Tokens.split(
                analysis,
                CONTEXTS.replace("#", Character.toString(character)),
                (bytes, from, to, position) -> {
                  checksum.update(bytes, from, to - from);
                  checksum.update(position);
                }));

    assertThat(checksum.getValue()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"standard+unicode, m\uA7F2x, m x", "bigram, \u2C2FA, \u2C2Fa", "thai, m\u0870x, m x"})
  void aLetterOfUnicode14IsUnknown(String label, String text, String expected) {
    assertThat(Tokens.of(TextAnalysis.find(label).orElseThrow(), text))
        .extracting(Tokens.Token::term)
        .containsExactly(expected.split(" "));
  }

  @Test
  void aLetterOfUnicode14EndsNoUnfinishedWord() {
    TextAnalysis analysis = TextAnalysis.find("standard").orElseThrow();

    assertThat(Tokens.unfinishedWord(analysis, "cat\u0870")).isEmpty();
  }
}
