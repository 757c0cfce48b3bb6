package io.vicinal.server.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Declares the flag that restores a collection without its expiry. */
final class ExpiryOption {
  @Option(
      names = "--without-expiry",
      description =
          "Leave out the properties of the expiry, which would at once delete the records that"
              + " have expired since.")
  private boolean isLeftOut;

  /** The key {@code expiry} of the request. It is absent by default, as older nodes refuse it. */
  @Nullable Boolean key() {
    return isLeftOut ? false : null;
  }
}
