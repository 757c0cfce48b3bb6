package io.vicinal.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Lines in {@code NAME.jsonl}, and older ones in {@code NAME.1.jsonl} and so on, within a number of
 * bytes. Lines are rare, so each opens the file anew: others may move it away. Thread safe.
 */
final class RollingFile {
  private static final int FILES = 10;

  private final Path directory;
  private final String name;
  private final long fileBytes;

  RollingFile(Path directory, String name, long maxBytes) {
    this.directory = directory;
    this.name = name;
    this.fileBytes = maxBytes / FILES;
  }

  /** Appends a line, which is on disk when this returns. */
  synchronized void append(String line) throws IOException {
    byte[] bytes = (line + "\n").getBytes(UTF_8);
    if (Files.exists(file(0)) && Files.size(file(0)) + bytes.length >= fileBytes) {
      roll();
    }
    // Unlike a channel, this is not closed by the interrupt of a cancelled request.
    try (RandomAccessFile file = new RandomAccessFile(file(0).toFile(), "rw")) {
      if (file.length() > 0) {
        file.seek(file.length() - 1);
        // A line that a crash or a full disk has cut does not spoil the next.
        if (file.read() != '\n') {
          file.write('\n');
        }
      }
      file.write(bytes);
      file.getFD().sync();
    }
  }

  private void roll() throws IOException {
    for (int age = FILES - 2; age >= 0; age--) {
      if (Files.exists(file(age))) {
        Files.move(file(age), file(age + 1), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private Path file(int age) {
    return directory.resolve(name + (age == 0 ? "" : "." + age) + ".jsonl");
  }
}
