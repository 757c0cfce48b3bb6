package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MemoryAccessTest {
  @Test
  void namesTheFlagThatAVirtualMachineLacks() throws Exception {
    assertNamesTheFlag("-Dio.netty.noUnsafe=false");
  }

  /** This is Netty's default from Java 25 on, where not even an allocator can be made. */
  @Test
  @Tag("slow") // It starts a second JVM for the same error as the test above.
  void namesTheFlagAlsoWithoutUnsafe() throws Exception {
    assertNamesTheFlag("-Dio.netty.noUnsafe=true");
  }

  private static void assertNamesTheFlag(String netty) throws Exception {
    Process process =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx64m",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    netty,
                    "-cp",
                    System.getProperty("java.class.path"),
                    ConnectionProbe.class.getName()))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output.lines())
        .last()
        .asString()
        .startsWith(
            "INVALID_CONFIGURATION: Cannot use Arrow's off-heap memory in this JVM;"
                + " start it with --add-opens=java.base/java.nio=ALL-UNNAMED");
  }
}
