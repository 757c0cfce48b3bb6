package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import io.vicinal.core.io.DamagedFileException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.jspecify.annotations.Nullable;

/**
 * Tells a log that is damaged from one that could not be opened for another reason, be it a full
 * disk or one that does not answer.
 *
 * <p>Ratis has exceptions for some kinds of damage, and throws plain ones for others. So the files
 * are read here, too.
 */
final class LogDamage {
  /** Where Ratis keeps the last term and its vote, as Java properties. */
  static final String METADATA = "raft-meta";

  private LogDamage() {}

  /**
   * The error for a log that Ratis did not open.
   *
   * @param name what the log is for, for messages
   * @param directory where its files are
   * @param cause what Ratis says
   * @return a {@link DamagedFileException} that names the file if one is damaged, {@link
   *     ErrorCode#OVERLOADED} if the process lacks memory, threads or file descriptors, otherwise
   *     {@link ErrorCode#STORAGE_FAILURE}
   */
  static VicinalException explain(String name, Path directory, Exception cause) {
    Optional<String> shortage = shortage(cause);
    if (shortage.isPresent()) {
      return new VicinalException(
          ErrorCode.OVERLOADED, "cannot open the log of " + name + ": " + shortage.get(), cause);
    }
    try {
      List<LogFile> files = LogFile.all(directory);
      for (LogFile file : files) {
        LogContent.read(file).requireWhole();
      }
      requireTerm(directory.resolve(METADATA), !files.isEmpty());
      StoredMembers.requireIntact(directory.resolve(EmptiedMetadata.MEMBERS), files);
    } catch (DamagedFileException e) {
      e.addSuppressed(cause);
      return e;
    } catch (IOException | DirectoryIteratorException e) {
      // Ratis could not read them either, which is what its exception says.
      cause.addSuppressed(e);
    }
    if (isDamage(cause)) {
      return new DamagedFileException(
          directory.toString(), 0, "the log of " + name, "one that Ratis does not open", cause);
    }
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        "cannot open the log of "
            + name
            + " in "
            + directory
            + ": "
            + cause.getMessage()
            + "; see to the disk, then open the database again",
        cause);
  }

  /** What the process has run out of, if that is the cause, and the remedy. */
  private static Optional<String> shortage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof OutOfMemoryError) {
        return Optional.of(
            "the process is out of memory or threads ("
                + message
                + "); drop collections, or raise -Xmx, -XX:MaxDirectMemorySize or ulimit -u");
      }
      // Java has no type for EMFILE.
      if (cause instanceof IOException && message.contains("Too many open files")) {
        return Optional.of(
            "the process has too many open files; drop collections, or allow it more (ulimit -n)");
      }
    }
    return Optional.empty();
  }

  private static boolean isDamage(Throwable failure) {
    return Causes.include(failure, CorruptedFileException.class)
        || Causes.include(failure, ChecksumException.class);
  }

  /**
   * The last term that the node has heard of.
   *
   * @param hasLog whether there are files of the log beside this one
   * @throws DamagedFileException when the file has not the term and the vote
   */
  static long requireTerm(Path file, boolean hasLog) throws IOException {
    if (hasLog && Files.notExists(file)) {
      throw damagedMetadata(file, "no file beside those of the log", null);
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      throw damagedMetadata(file, String.valueOf(e.getMessage()), e);
    }
    String term = properties.getProperty("term");
    if (term == null || !term.matches("\\d{1,18}")) {
      throw damagedMetadata(file, term == null ? "no term" : "term '" + term + "'", null);
    }
    if (properties.getProperty("votedFor") == null) {
      throw damagedMetadata(file, "no votedFor", null);
    }
    return Long.parseLong(term);
  }

  private static DamagedFileException damagedMetadata(
      Path file, String found, @Nullable Throwable cause) {
    return new DamagedFileException(
        file.toString(), 0, "a line with the term and one with votedFor", found, cause);
  }
}
