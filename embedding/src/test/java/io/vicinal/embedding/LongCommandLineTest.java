package io.vicinal.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.testkit.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Pins the failure of ONNX Runtime 1.29 on Linux: its telemetry matches a regular expression with
 * the command line, and a class path of 4 KB overflows the stack of the native code (docs/decisions
 * 0080).
 */
@Tag("slow") // It loads the model in a second JVM; MiniLmEmbedderTest embeds in this one.
class LongCommandLineTest {
  private static final int CHARACTERS = 32_768;

  /** Smaller than the built-in model, which must stay off the heap. */
  private static final String HEAP = "-Xmx48m";

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES)
  void embedsInAProcessWithALongCommandLine() throws Exception {
    Process process = start("x".repeat(CHARACTERS));

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output).contains(MiniLmEmbedder.DIMENSION + " components");
  }

  private static Process start(String argument) throws IOException {
    return new ProcessBuilder(
            QuickJvm.command(
                HEAP, "-cp", classPath(), LongCommandLineTest.class.getName(), argument))
        .redirectErrorStream(true)
        .start();
  }

  /** Without the jars of models in folders, which users of Spark's function do not pass. */
  private static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !new File(entry).getName().matches("(tokenizers|jackson-databind)-.*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Runs in the other process. */
  public static void main(String[] arguments) {
    try (MiniLmEmbedder embedder = MiniLmEmbedder.open()) {
      System.out.println(embedder.embed("a word").length + " components");
    }
  }
}
