package io.vicinal.server.cli.convention;

import java.util.Locale;

/** Formats a number of bytes. */
public final class SizeFormat {
  private SizeFormat() {}

  /** In a unit in which only nothing is 0. */
  public static String of(long bytes) {
    if (bytes < 1_000) {
      return bytes + " B";
    }
    // From there on, it would be rounded to 1000.0 kB.
    return bytes < 999_950
        ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
        : String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }
}
