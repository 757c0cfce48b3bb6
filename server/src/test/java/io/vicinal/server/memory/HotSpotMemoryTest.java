package io.vicinal.server.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.testkit.FullRunSource;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case has a JVM of its own, since it depends on the flags. */
class HotSpotMemoryTest {
  @ParameterizedTest
  @CsvSource({"-XX:+UseG1GC, shrunk; ratio 70", "-XX:MaxHeapFreeRatio=60, kept; ratio 60"})
  @FullRunSource({"-XX:ActiveProcessorCount=1, shrunk; ratio 70", "-Xms400m, kept; ratio 70"})
  void shrinksTheHeapUnlessAFlagSaysOtherwise(String flag, String expected) throws IOException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xms8m",
                "-Xmx512m",
                flag,
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(child.getInputStream().readAllBytes(), UTF_8)).contains(expected);
  }

  /** Keeps 64 MiB of 200, which the default ratios would not shrink. */
  static final class Child {
    private static final byte[][] data = new byte[3200][64 << 10];

    private Child() {}

    public static void main(String[] arguments) {
      for (int i = 1024; i < data.length; i++) {
        data[i] = data[0];
      }
      HotSpotMemory memory = new HotSpotMemory(MemoryBudget.shared(), IdleMemory.Pauses.ALLOWED);
      memory.startShrinking();
      memory.stopShrinking();
      memory.trimNativeHeap();
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      System.out.println(
          (memory.heapBytes() < 150 << 20 ? "shrunk" : "kept")
              + "; ratio "
              + jvm.getVMOption("MaxHeapFreeRatio").getValue());
    }
  }
}
