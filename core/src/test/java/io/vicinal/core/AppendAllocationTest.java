package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.log.LogOptions;
import io.vicinal.core.log.LogRecordType;
import io.vicinal.core.log.SyncTimer;
import io.vicinal.core.log.WriteAheadLog;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendAllocationTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int RECORDS = 1000;

  /** The best of some rounds counts: the first loads classes. An object takes 16 bytes or more. */
  @Test
  void theLogAllocatesNothingForARecord(@TempDir Path folder) {
    ByteBuffer[] payload = {ByteBuffer.allocate(100)};
    long least = Long.MAX_VALUE;
    try (WriteAheadLog log =
        WriteAheadLog.open(
            FileSystemDirectory.open(folder),
            new UUID(1, 2),
            0,
            LogOptions.DEFAULT,
            SyncTimer.byCaller())) {
      for (int round = 0; round < 5; round++) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < RECORDS; i++) {
          log.append(LogRecordType.WRITE_BATCH, payload);
        }
        least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
      }
    }
    assertThat(least).isLessThan(RECORDS);
  }
}
