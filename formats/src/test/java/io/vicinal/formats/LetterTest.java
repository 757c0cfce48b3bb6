package io.vicinal.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.formats.value.Refusal;
import org.junit.jupiter.api.Test;

class LetterTest {
  @Test
  void isSmallWhenAbridgedWhateverIsLargeAndIsNoTombstone() {
    Message tombstone = new Message("docs", 2, 17, new byte[2_000_000], null);

    Letter letter = Letter.of(tombstone, Refusal.of("€".repeat(40_000)), Letter.Form.ABRIDGED);

    assertThat(letter.key()).isEmpty();
    assertThat(letter.value()).isEmpty();
    assertThat(letter.headers())
        .containsEntry("vicinal.offset", "17".getBytes(UTF_8))
        .containsEntry("vicinal.error.message", "€".repeat(341).getBytes(UTF_8))
        .containsEntry("vicinal.abridged", "true".getBytes(UTF_8));
  }
}
