package io.vicinal.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
  @Test
  void aRequestWithoutAnIdGetsARandomUuid() {
    assertThat(Stream.generate(() -> UUID.fromString(RequestIds.accept(null))).limit(100))
        .doesNotHaveDuplicates()
        .allMatch(id -> id.version() == 4 && id.variant() == 2);
  }
}
