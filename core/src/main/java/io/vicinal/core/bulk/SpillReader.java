package io.vicinal.core.bulk;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.rows.RowGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link SpilledRows} back, and deletes each file after its last row group. A row group is
 * valid until the next one is asked for. For one thread.
 */
final class SpillReader implements Iterator<RowGroup>, AutoCloseable {
  private final Iterator<SpilledRows> spills;
  private final Schema columns;
  private final BufferAllocator allocator;
  private @Nullable ReadChannel input;
  private int groupsLeft;
  private @Nullable RowGroup handedOut;

  SpillReader(List<SpilledRows> spills, Schema columns, BufferAllocator allocator) {
    this.spills = spills.iterator();
    this.columns = columns;
    this.allocator = allocator;
  }

  @Override
  public boolean hasNext() {
    return groupsLeft > 0 || spills.hasNext();
  }

  @Override
  public RowGroup next() {
    releaseLast();
    try (ArrowRecordBatch batch = MessageSerializer.deserializeRecordBatch(input(), allocator)) {
      groupsLeft--;
      VectorSchemaRoot root = VectorSchemaRoot.create(columns, allocator);
      try {
        new VectorLoader(root).load(batch);
      } catch (RuntimeException | Error e) {
        root.close();
        throw e;
      }
      handedOut = RowGroup.of(root);
      return handedOut;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private ReadChannel input() throws IOException {
    if (input == null || groupsLeft == 0) {
      close();
      SpilledRows next = spills.next();
      Path folder = Objects.requireNonNull(next.file().getParent());
      // Damage must not get the checksums of a segment.
      next.checksum()
          .verify(FileSystemDirectory.openReadOnly(folder), next.file().getFileName().toString());
      input =
          new ReadChannel(Files.newByteChannel(next.file(), StandardOpenOption.DELETE_ON_CLOSE));
      groupsLeft = next.rowGroups();
    }
    return input;
  }

  private void releaseLast() {
    if (handedOut != null) {
      handedOut.release();
      handedOut = null;
    }
  }

  @Override
  public void close() {
    releaseLast();
    try {
      if (input != null) {
        input.close();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static VicinalException failure(IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE, "cannot read rows back from java.io.tmpdir: " + cause, cause);
  }
}
