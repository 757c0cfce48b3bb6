package io.vicinal.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PartOwnerTest {
  @Test
  void theIdsOfItsPartsBeginAlikeInEveryRelease() {
    PartOwner owner = new PartOwner("loader");
    StagedPart part = new StagedPart(owner.newId());

    assertThat(part.id()).isNotEqualTo(owner.newId()).asString().startsWith("4a527f83-a3a4-3a7e-");
    assertThat(owner.owns(part)).isTrue();
    assertThat(new PartOwner("Loader").owns(part)).isFalse();
  }

  @Test
  void refusesANameThatNoWriterCouldHave() {
    assertThatThrownBy(() -> new PartOwner("a b"))
        .hasMessage("owner 'a b'; expected 1..128 printable ASCII characters without spaces");
  }
}
