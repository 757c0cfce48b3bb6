package io.vicinal.cluster.raft.ratis;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.util.PureJavaCrc32C;

/**
 * The checksum that Ratis writes behind an entry, by the processor's instructions. Its own tables
 * take half the time of a log's writer. For one thread.
 */
final class FastChecksum extends PureJavaCrc32C {
  private final CRC32C crc = new CRC32C();

  /** Has a file that Ratis writes use one; for the writer's thread. */
  static void install(SegmentedRaftLogOutputStream file) {
    RatisInternals.replaceChecksum(file, new FastChecksum());
  }

  @Override
  public void reset() {
    // The constructor of the superclass calls this, too.
    if (crc != null) {
      crc.reset();
    }
  }

  @Override
  public void update(ByteBuffer bytes) {
    crc.update(bytes);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
  }

  @Override
  public long getValue() {
    return crc.getValue();
  }
}
