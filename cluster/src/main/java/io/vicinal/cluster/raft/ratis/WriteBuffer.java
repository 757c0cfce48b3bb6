package io.vicinal.cluster.raft.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the direct buffer through which Ratis writes a log as large as the entries at hand.
 *
 * <p>Ratis wants room for the largest entry there can be, for as long as the log is open. A lower
 * limit on entries would not do: logs on disk, and leaders of other releases, have such entries.
 *
 * <p>For the writer's thread, between two of its tasks; see {@link WriterTasks}. Ratis frees the
 * last buffer when it closes the log.
 */
final class WriteBuffer {
  /** What an idle log keeps. */
  static final int IDLE_BYTES = 8 << 10;

  /** More than the length before an entry and the checksum behind it. */
  private static final int FRAME_BYTES = 16;

  private static final Logger logger = LoggerFactory.getLogger(WriteBuffer.class);

  private final RaftLog log;
  private ByteBuffer buffer;
  private boolean lacksMemory;

  WriteBuffer(RaftLog log) {
    this.log = log;
    this.buffer = RatisInternals.writeBuffer(log);
  }

  /** Makes room for an entry; false while there is no memory for it. */
  boolean fit(long entryBytes) {
    int needed = Math.toIntExact(entryBytes + FRAME_BYTES);
    return needed <= buffer.capacity() || resize(needed);
  }

  /** Gives back what large entries needed, once they are in the file. */
  void shrink() {
    if (buffer.capacity() > IDLE_BYTES && buffer.position() == 0) {
      resize(IDLE_BYTES);
    }
  }

  private boolean resize(int capacity) {
    ByteBuffer resized;
    try {
      resized = ByteBuffer.allocateDirect(capacity);
    } catch (OutOfMemoryError e) {
      // It would end the writer's thread, and nobody would be told.
      if (!lacksMemory) {
        String writer = RatisInternals.writerThread(log).name();
        logger.warn("{} waits for direct memory (-XX:MaxDirectMemorySize)", writer, e);
      }
      lacksMemory = true;
      return false;
    }
    lacksMemory = false;
    resized.put(buffer.duplicate().flip());
    RatisInternals.replaceWriteBuffer(log, resized);
    PlatformDependent.freeDirectBuffer(buffer);
    buffer = resized;
    return true;
  }
}
