package io.vicinal.server.cli.backup;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Declares the flag that restores a collection without its expiry. */
final class ExpiryOption {
  @Option(
      names = "--without-expiry",
      description =
          "Do not restore the collection's expiry properties. With those properties, the records"
              + " that have expired in the meantime are deleted at once.")
  private boolean isLeftOut;

  /** The key {@code expiry} of the request. It is absent by default, as older nodes refuse it. */
  @Nullable Boolean key() {
    return isLeftOut ? false : null;
  }
}
