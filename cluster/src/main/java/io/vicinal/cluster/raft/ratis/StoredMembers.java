package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.Printable;
import io.vicinal.core.io.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Verifies Ratis's copy of the last entry that names the members of a log. The copy has no
 * checksum, so it is compared with the entry while the log has that.
 */
final class StoredMembers {
  private static final String EXPECTED = "an entry that names the members of the log";

  private StoredMembers() {}

  /**
   * Accepts also a file that is missing or empty; see {@link EmptiedMetadata}.
   *
   * @param log the files of the log beside it
   * @throws DamagedFileException when it names no members, or others than the log does
   */
  static void requireIntact(Path file, List<LogFile> log) throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    if (bytes.length == 0) {
      return;
    }
    LogEntryProto copy = parse(file, bytes);
    Optional<List<String>> logged =
        find(log, copy.getIndex())
            .filter(LogEntryProto::hasConfigurationEntry)
            .map(StoredMembers::members);
    if (logged.isPresent() && !logged.get().equals(members(copy))) {
      throw new DamagedFileException(
          file.toString(),
          0,
          "the members %s of entry %d".formatted(logged.get(), copy.getIndex()),
          members(copy) + " (first try moving this file away and restarting: the log has them)");
    }
  }

  private static LogEntryProto parse(Path file, byte[] bytes) {
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(bytes);
      if (!entry.hasConfigurationEntry()) {
        throw new DamagedFileException(file.toString(), 0, EXPECTED, "another entry");
      }
      return entry;
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedFileException(file.toString(), 0, EXPECTED, "bytes that are none", e);
    }
  }

  private static Optional<LogEntryProto> find(List<LogFile> log, long index) throws IOException {
    for (LogFile file : log) {
      if (file.first() <= index && index <= file.last().orElse(Long.MAX_VALUE)) {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.path()));
        for (LogFrame frame =
                LogFrame.read(bytes, Math.min(LogFrame.FILE_HEADER.length, bytes.limit()));
            frame != null;
            frame = LogFrame.read(bytes, frame.end())) {
          if (frame.index() == index) {
            return Optional.of(frame.entry());
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Sorted, since a copy that came with a leader's state may have another order. */
  private static List<String> members(LogEntryProto entry) {
    RaftConfigurationProto all = entry.getConfigurationEntry();
    return Stream.of(
            described("", all.getPeersList()),
            described("listener ", all.getListenersList()),
            described("former ", all.getOldPeersList()),
            described("former listener ", all.getOldListenersList()))
        .flatMap(Stream::sorted)
        .toList();
  }

  private static Stream<String> described(String role, List<RaftPeerProto> peers) {
    return peers.stream()
        .map(peer ->
            role
                + Printable.of(peer.getId().toStringUtf8())
                + " at "
                + Printable.of(peer.getAddress()));
  }
}
