package io.vicinal.protocol.snapshot;

import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import org.jspecify.annotations.Nullable;

/** Reads the keys that the requests of all restores share. */
public final class RestoreKeys {
  private RestoreKeys() {}

  /** The options that the keys {@code replace} and {@code expiry} give; either may be absent. */
  public static RestoreOptions options(@Nullable Boolean replace, @Nullable Boolean expiry) {
    return new RestoreOptions(
        Boolean.TRUE.equals(replace) ? Existing.REPLACED : Existing.KEPT,
        !Boolean.FALSE.equals(expiry));
  }
}
