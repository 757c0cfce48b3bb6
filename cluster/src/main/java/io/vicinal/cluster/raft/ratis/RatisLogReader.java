package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads the entries of a log that nobody has open, and changes nothing. Committed entries cannot be
 * told from others. Thread safe.
 *
 * @param logs the directory of all logs
 */
public record RatisLogReader(Path logs, UUID group) {

  /**
   * An entry of the log.
   *
   * @param data what was submitted; empty for Ratis's own entries
   */
  public record Entry(LogPosition position, Optional<ByteBuffer> data) {}

  /**
   * Visits the entries in order, until the visitor returns false. Each file is read up to the first
   * bytes that are no entry of this log, so damage shows as a gap in the numbers.
   *
   * @param first the number of the first entry that is wanted
   */
  public void visit(long first, Predicate<Entry> visitor) {
    Path directory = logs.resolve(group.toString()).resolve("current");
    try {
      for (LogFile file : LogFile.all(directory)) {
        if (file.last().orElse(Long.MAX_VALUE) >= first && !visit(file.path(), first, visitor)) {
          return;
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "Cannot read the log in " + directory + ": " + e, e);
    }
  }

  private boolean visit(Path file, long first, Predicate<Entry> visitor) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    for (LogFrame frame =
            LogFrame.read(bytes, Math.min(LogFrame.FILE_HEADER.length, bytes.limit()));
        frame != null && isOwn(frame.entry());
        frame = LogFrame.read(bytes, frame.end())) {
      if (frame.index() >= first && !visitor.test(entry(frame.entry(), file))) {
        return false;
      }
    }
    return true;
  }

  private boolean isOwn(LogEntryProto entry) {
    int owner = RatisEnvelope.owner(entry.getStateMachineLogEntry().getLogData());
    return owner == LogOwner.ANY.mark() || owner == LogOwner.of(group).mark();
  }

  private static Entry entry(LogEntryProto entry, Path file) {
    return new Entry(
        new LogPosition(entry.getTerm(), entry.getIndex()),
        Optional.of(entry)
            .filter(LogEntryProto::hasStateMachineLogEntry)
            .map(each -> each.getStateMachineLogEntry().getLogData())
            .map(data -> RatisEnvelope.unwrap(data, file.toString())));
  }
}
