package io.vicinal.server.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.server.config.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The API keys that the configuration names; see {@link Options#ACCESS_ADMIN_KEY_FILE}. */
final class AdminKeyFile {
  /** So many characters cannot be guessed, if they are random. */
  private static final int LEAST_LENGTH = 32;

  private AdminKeyFile() {}

  /** What is known of the keys in a file, which has one a line. */
  static List<ApiKey> read(Path file) {
    String text;
    try {
      text = Files.readString(file).strip();
    } catch (IOException e) {
      throw invalid(file, "cannot be read: " + e, e);
    }
    List<String> lines = List.of(text.split("\\s*\\R\\s*", -1));
    if (lines.size() > 1 && lines.stream().anyMatch(line -> line.startsWith("#"))) {
      throw invalid(file, "has a line that begins with '#'; expected keys and no comments", null);
    }
    return lines.stream().map(line -> key(file, line)).toList();
  }

  private static ApiKey key(Path file, String key) {
    if (key.length() < LEAST_LENGTH || key.chars().anyMatch(Character::isWhitespace)) {
      throw invalid(
          file,
          "has a line of "
              + key.length()
              + " characters; expected one key of "
              + LEAST_LENGTH
              + " or more, without spaces",
          null);
    }
    return new ApiKey(
        "admin-key-file", Role.ADMIN, List.of(ApiKey.ALL), ApiKey.hashOf(key), Instant.EPOCH);
  }

  private static VicinalException invalid(Path file, String what, @Nullable Throwable cause) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        Options.ACCESS_ADMIN_KEY_FILE.key() + ": " + file + " " + what,
        cause);
  }
}
