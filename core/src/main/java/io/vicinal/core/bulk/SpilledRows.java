package io.vicinal.core.bulk;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.rows.RowGroup;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;

/**
 * Keeps rows of one shard in a scratch file of Arrow messages, until their segment is built.
 *
 * @param rowGroups how many messages the file has
 */
public record SpilledRows(Path file, FileChecksum checksum, int shard, long rows, int rowGroups) {
  /** Writes some rows to a new file in a folder. */
  static SpilledRows write(Path folder, int shard, List<RowGroup> rowGroups) {
    Path file = folder.resolve("rows-" + UUID.randomUUID());
    CRC32C crc = new CRC32C();
    try (WriteChannel output =
        new WriteChannel(
            Channels.newChannel(
                new CheckedOutputStream(
                    new BufferedOutputStream(Files.newOutputStream(file)), crc)))) {
      for (RowGroup rowGroup : rowGroups) {
        try (ArrowRecordBatch batch = new VectorUnloader(rowGroup.columns()).getRecordBatch()) {
          MessageSerializer.serialize(output, batch);
        }
      }
      return new SpilledRows(
          file,
          new FileChecksum(output.getCurrentPosition(), (int) crc.getValue()),
          shard,
          rowGroups.stream().mapToLong(RowGroup::rowCount).sum(),
          rowGroups.size());
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "cannot write " + file + ": " + e + "; expected room for a segment in java.io.tmpdir",
          e);
    }
  }

  /** The length of the file. */
  public long bytes() {
    return checksum.length();
  }
}
