package io.vicinal.arrow;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.IpcOption;
import org.apache.arrow.vector.ipc.message.MessageSerializer;

/**
 * One of the {@link BatchMessages} before it is written. Its size is known, so that the columns can
 * be copied straight to their place among other bytes. It holds their memory until it is closed.
 * For one thread.
 */
public final class BatchMessage implements AutoCloseable {
  /** The continuation marker and the length of the metadata. */
  private static final int PREFIX_BYTES = 8;

  private static final int ALIGNMENT = 8;

  private final ArrowRecordBatch columns;
  private final ByteBuffer metadata;

  private BatchMessage(ArrowRecordBatch columns) {
    this.columns = columns;
    this.metadata = MessageSerializer.serializeMetadata(columns, IpcOption.DEFAULT);
  }

  /** The message of a batch, which must not change until this is closed. */
  public static BatchMessage of(VectorSchemaRoot batch) {
    return new BatchMessage(new VectorUnloader(batch).getRecordBatch());
  }

  /**
   * How long it is.
   *
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} from 2 GiB on
   */
  public int bytes() {
    long head = (PREFIX_BYTES + metadata.remaining() + ALIGNMENT - 1L) / ALIGNMENT * ALIGNMENT;
    long bytes = head + columns.computeBodyLength();
    if (bytes > Integer.MAX_VALUE) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE, "a write of " + bytes + " bytes; expected less than 2 GiB");
    }
    return (int) bytes;
  }

  /** Appends its {@link #bytes} to a buffer. */
  public void writeTo(ByteBuffer target) {
    try (WriteChannel channel = new WriteChannel(new Output(target))) {
      MessageSerializer.writeMessageBuffer(
          channel, metadata.remaining(), metadata.duplicate(), IpcOption.DEFAULT);
      MessageSerializer.writeBatchBuffers(channel, columns);
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.INTERNAL, "cannot encode a batch", e);
    }
  }

  @Override
  public void close() {
    columns.close();
  }

  /** A buffer as a channel. */
  private record Output(ByteBuffer target) implements WritableByteChannel {
    @Override
    public int write(ByteBuffer source) {
      int bytes = source.remaining();
      target.put(source);
      return bytes;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {
      // The buffer is the caller's.
    }
  }
}
