package io.vicinal.embedding;

import io.vicinal.api.internal.text.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/** Makes the two parts of the name {@code LABEL@FINGERPRINT}, which collections store. */
final class Fingerprint {
  private static final int BYTES = 6;

  private Fingerprint() {}

  /** What goes before the fingerprint of a folder's model. */
  static String label(Path folder) {
    return folder.toAbsolutePath().normalize().getFileName() + "@";
  }

  static String of(String settings) {
    return hex(digest(settings));
  }

  static String of(String settings, List<Path> files) throws IOException {
    MessageDigest digest = digest(settings);
    for (Path file : files) {
      try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
        in.transferTo(OutputStream.nullOutputStream());
      }
    }
    return hex(digest);
  }

  private static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest(), 0, BYTES);
  }

  private static MessageDigest digest(String settings) {
    MessageDigest digest = Sha256.start();
    digest.update(settings.getBytes(StandardCharsets.UTF_8));
    return digest;
  }
}
