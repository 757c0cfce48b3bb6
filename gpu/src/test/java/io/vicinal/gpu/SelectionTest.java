package io.vicinal.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.core.device.DeviceException;
import io.vicinal.testkit.Prerequisite;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the kernel, which needs no GPU. */
final class SelectionTest {
  @BeforeAll
  static void needsNvrtc() {
    assumeTrue(System.getProperty("os.name").equals("Linux"), "NVRTC is loaded only on Linux");
    try {
      new Nvrtc();
    } catch (DeviceException e) {
      Prerequisite.missing("NVRTC, which a run of bin/test installs: " + e.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 86, 89, 90, 100, 120})
  void compilesForEveryCardFromAmpereOn(int capability) {
    byte[] code = Selection.compile(new Nvrtc(), capability);

    assertThat(new String(code, StandardCharsets.ISO_8859_1))
        .startsWith("\u007fELF")
        .contains("select_rows");
  }

  @Test
  void givesTheCompilersReasonForACardThatItDoesNotKnow() {
    assertThatThrownBy(() -> Selection.compile(new Nvrtc(), 999))
        .isInstanceOf(DeviceException.class)
        .hasMessageContainingAll("sm_999", "gpu-architecture");
  }
}
