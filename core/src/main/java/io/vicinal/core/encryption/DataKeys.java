package io.vicinal.core.encryption;

import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The data keys that ciphers draw on, wherever they are stored. Thread safe. */
abstract sealed class DataKeys permits KeyRing, ObjectKeys {
  abstract SecureRandom random();

  /** The key for what is new. */
  abstract DataKey current();

  /** The key of that number, or null. */
  abstract @Nullable DataKey find(UUID id);

  /** Throws if a key that was not found is stored, but cannot be unwrapped. */
  void requireNotLocked(UUID id, String location) {}
}
