package io.vicinal.simd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessorTest {
  @Test
  void isIntelOnlyWhereLinuxSaysSo(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("cpuinfo");
    assertThat(Processor.isIntel(file)).isFalse();

    Files.writeString(file, "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\n");
    assertThat(Processor.isIntel(file)).isTrue();

    Files.writeString(file, "processor\t: 0\nvendor_id\t: AuthenticAMD\n");
    assertThat(Processor.isIntel(file)).isFalse();
  }
}
