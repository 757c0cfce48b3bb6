package io.vicinal.cluster.raft.ratis;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;

/** The file to which a log appends. Ratis trims only closed files, and has no call to close one. */
final class OpenFile {
  private OpenFile() {}

  /** Closes it as Ratis does behind an installed snapshot: the next entry opens another. */
  @SuppressWarnings("try") // The lock is only held.
  static void close(RaftLog log) {
    RaftLogBase base = (RaftLogBase) log;
    try (AutoCloseableLock locked = base.writeLock()) {
      if (base.isOpened()) {
        RatisInternals.closeOpenFile(log);
      }
    }
  }
}
