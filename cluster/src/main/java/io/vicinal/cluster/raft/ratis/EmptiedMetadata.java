package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The term and the vote of a node in a log, whose file is empty. Ratis leaves it so when the disk
 * is full: it replaces the file although the new one could not be written. Members of a cluster
 * write it by {@link VoteFile} once their log is open.
 *
 * <p>Where nobody else votes, the vote says nothing, and any term will do that is not before that
 * of the last entry. Among several members a node that has forgotten its vote could give another
 * one for the same term, and there would be two leaders.
 */
final class EmptiedMetadata {
  private static final Logger logger = LoggerFactory.getLogger(EmptiedMetadata.class);

  /** Where Ratis keeps the members, which it is told again when it opens a log. */
  static final String MEMBERS = "raft-meta.conf";

  private EmptiedMetadata() {}

  /** The file in the directory of a log, if it is empty. */
  static Optional<Path> find(Path directory) throws IOException {
    return find(directory, LogDamage.METADATA);
  }

  static Optional<Path> find(Path directory, String name) throws IOException {
    Path file = directory.resolve(name);
    // By reading it: a length of 0 may also be that of a file that cannot be read.
    return Files.isRegularFile(file) && Files.readAllBytes(file).length == 0
        ? Optional.of(file)
        : Optional.empty();
  }

  /**
   * Refuses an empty file in a log of several members.
   *
   * @throws DamagedFileException naming it
   */
  static void refuse(Path directory) {
    try {
      Optional<Path> file = find(directory);
      if (file.isPresent()) {
        throw new DamagedFileException(
            file.get().toString(),
            0,
            "the term and the vote of this node",
            "an empty file, as a full disk leaves it");
      }
    } catch (IOException e) {
      throw failed(directory, e);
    }
  }

  /**
   * Writes an empty file again, in a log that the node keeps alone and that is fit to be opened.
   *
   * @param applied what the state machine has on its disk
   */
  static void restore(Path directory, LogPosition applied) {
    try {
      if (find(directory).isPresent()) {
        long term = Math.max(applied.term(), lastTerm(LogFile.all(directory)));
        logger.warn(
            "{} in {} is empty, as a full disk leaves it: it is written again, with term {}",
            LogDamage.METADATA,
            directory,
            term);
        String content = "term=" + term + "\nvotedFor=\n";
        FileSystemDirectory.open(directory)
            .writeAtomically(
                LogDamage.METADATA, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
      }
      Optional<Path> members = find(directory, MEMBERS);
      if (members.isPresent()) {
        Files.delete(members.get());
      }
    } catch (IOException | DirectoryIteratorException e) {
      throw failed(directory, e);
    }
  }

  /** The term of the last entry, 0 if there is none. */
  private static long lastTerm(List<LogFile> files) throws IOException {
    for (int i = files.size() - 1; i >= 0; i--) {
      LogContent content = LogContent.read(files.get(i));
      if (!content.terms().isEmpty()) {
        return content.term(content.last());
      }
    }
    return 0;
  }

  private static VicinalException failed(Path directory, Exception cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        "cannot read or write " + directory.resolve(LogDamage.METADATA),
        cause);
  }
}
