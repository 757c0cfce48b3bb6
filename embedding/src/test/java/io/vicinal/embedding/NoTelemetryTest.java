package io.vicinal.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnxruntime.OrtEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails if an upgrade of ONNX Runtime brings in its telemetry client (docs/decisions 0080). */
class NoTelemetryTest {
  private static final String COLLECTOR = "events.data.microsoft.com";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "linux-x64/libonnxruntime.so",
        "linux-aarch64/libonnxruntime.so",
        "osx-aarch64/libonnxruntime.dylib"
      })
  void theNativeLibraryDoesNotNameTheCollectorOfEvents(String library) throws IOException {
    try (InputStream bytes = OrtEnvironment.class.getResourceAsStream("native/" + library)) {
      assertThat(bytes).as(library).isNotNull();
      String content = new String(bytes.readAllBytes(), StandardCharsets.ISO_8859_1);

      // An assertion on the string itself would print the whole library.
      assertThat(content.indexOf(COLLECTOR)).as("offset of %s", COLLECTOR).isNegative();
    }
  }
}
