package io.vicinal.api.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReportedFieldsTest {
  @Test
  void forgetsOnlyTheFieldsThatAreNoLongerWritten() {
    ReportedFields reported = new ReportedFields();
    for (int i = 0; i < ReportedFields.CAPACITY; i++) {
      assertThat(reported.add("busy", "v")).isEqualTo(i == 0);
      assertThat(reported.add("dropped" + i, "v")).isTrue();
    }

    assertThat(reported.contains("busy", "v")).isTrue();
    assertThat(reported.contains("dropped0", "v")).isFalse();
  }
}
