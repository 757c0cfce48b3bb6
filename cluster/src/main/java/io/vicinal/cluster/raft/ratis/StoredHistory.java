package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Compares the closed log of a damaged or lagging replica with the state that it is about to copy.
 */
final class StoredHistory {
  private StoredHistory() {}

  /** The epochs and the last entry of the log in a directory. Empty if it has no entry. */
  static ByteBuffer read(Path directory) {
    try {
      List<LogFile> files = LogFile.all(directory);
      for (int i = files.size() - 1; i >= 0; i--) {
        LogFile file = files.get(i);
        // A crash may leave the open file without an entry, or even without a header.
        if (file.last().isPresent()
            || OpenEnd.read(file.path(), file.first()).last() >= file.first()) {
          LogContent content = LogContent.read(file);
          long last = content.last();
          LeaderEpochs epochs = EpochsFile.open(directory).epochs();
          return StandardCharsets.UTF_8.encode(
              epochs.toJson().put("lastTerm", content.term(last)).put("last", last).toString());
        }
      }
      return ByteBuffer.allocate(0);
    } catch (IOException | DirectoryIteratorException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot read the log in " + directory, e);
    }
  }

  /**
   * Whether a state of the log in a directory diverges from what another node has {@link #read}.
   */
  static boolean diverges(Path directory, LogPosition state, ByteBuffer other) {
    if (!other.hasRemaining() || state.equals(LogPosition.START)) {
      return false;
    }
    StoredJson json =
        StoredJson.parse(
            StandardCharsets.UTF_8.decode(other.duplicate()).toString(),
            "the history of another node");
    TermIndex last = TermIndex.valueOf(json.number("lastTerm"), json.number("last"));
    return EpochsFile.open(directory)
        .epochs()
        .upTo(TermIndex.valueOf(state.term(), state.sequenceNumber()))
        .contradicts(LeaderEpochs.of(json), last);
  }
}
