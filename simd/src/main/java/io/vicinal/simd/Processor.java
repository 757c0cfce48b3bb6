package io.vicinal.simd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells who made the processor, which only Linux says. */
final class Processor {
  private static final Logger logger = LoggerFactory.getLogger(Processor.class);

  static final boolean IS_INTEL = isIntel(Path.of("/proc/cpuinfo"));

  private Processor() {}

  /** False where the file does not say. */
  static boolean isIntel(Path cpuInfo) {
    try (Stream<String> lines = Files.lines(cpuInfo, StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("vendor_id"))
          .limit(1)
          .anyMatch(line -> line.endsWith("GenuineIntel"));
    } catch (IOException | UncheckedIOException | SecurityException e) {
      logger.debug("the vendor of the processor is unknown: {}", e.toString());
      return false;
    }
  }
}
