package io.vicinal.embedding.endpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the key of an endpoint anew at each call, so that a new one needs no restart. */
interface KeySource {
  /** That of an endpoint that wants no key. */
  KeySource NONE = () -> EndpointKey.NONE;

  /**
   * Reads the key.
   *
   * @throws IOException with a message that quotes neither the key nor its place, for which a user
   *     may have given the key itself
   */
  EndpointKey read() throws IOException;

  static KeySource file(Path file) {
    return () -> {
      byte[] content;
      try {
        content = Files.readAllBytes(file);
      } catch (IOException e) {
        throw new IOException(
            "the file of '%s' cannot be read (%s); expected the path of a file with the key"
                .formatted(EndpointFile.KEY_FILE, e.getClass().getSimpleName()));
      }
      return EndpointKey.parse(EndpointFile.KEY_FILE, new String(content, StandardCharsets.UTF_8));
    };
  }

  static KeySource variable(String name) {
    return () -> {
      String value = System.getenv(name);
      if (value == null) {
        throw new IOException(
            "the variable of '%s' is not set; expected the name of an environment variable"
                .formatted(EndpointFile.KEY_VARIABLE));
      }
      return EndpointKey.parse(EndpointFile.KEY_VARIABLE, value);
    };
  }
}
