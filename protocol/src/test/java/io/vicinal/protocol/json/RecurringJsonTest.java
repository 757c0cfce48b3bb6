package io.vicinal.protocol.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RecurringJsonTest {
  record Named(String name) {}

  private final RecurringJson<Named> documents =
      new RecurringJson<>(json -> Json.read(json, Named.class, "test"));

  @Test
  void eachMessageHasItsOwnDocumentThoughTheyShareSlots() {
    for (int number = 0; number < 2000; number++) {
      Named document = new Named("scan " + number % 700);

      assertThat(parse(document.name())).isEqualTo(document);
    }
  }

  @Test
  void onlyShortDocumentsAreKept() {
    String lengthy = "a".repeat(2000);
    assertThat(parse("a")).isSameAs(parse("a"));
    assertThat(parse(lengthy)).isNotSameAs(parse(lengthy));
  }

  @Test
  void aBadDocumentIsRefusedEachTime() {
    byte[] json = "{\"other\": 1}".getBytes(StandardCharsets.UTF_8);
    for (int time = 0; time < 2; time++) {
      assertThatThrownBy(() -> documents.parse(json))
          .isInstanceOf(VicinalException.class)
          .hasMessageContaining("other");
    }
  }

  private Named parse(String name) {
    return documents.parse(Json.write(new Named(name)));
  }
}
