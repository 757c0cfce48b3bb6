package io.vicinal.server.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.server.s3.ConfiguredSharing;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreModulesTest {
  @Test
  void saysHowToGetAModuleThatIsMissing() {
    assertThatThrownBy(() -> ConfiguredSharing.open(Map.of("shared.location", "gs://lake/shared")))
        .hasMessageContainingAll("lacks the module 'gcs'", "lib/gcs", "-pl stores/gcs");
  }
}
