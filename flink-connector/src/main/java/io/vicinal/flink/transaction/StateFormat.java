package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.util.function.BiConsumerWithException;
import org.apache.flink.util.function.FunctionWithException;

/**
 * The bytes of what the sink sends between its operators and keeps in checkpoints. Version 1:
 *
 * <pre>
 * batch       = part:uuid(16) changes:int32 bytes:int64 firstMillis:int64
 * transaction = writer:utf previous:int64 checkpoint:int64 count:int32 batch{count}
 * chain end   = writer:utf number:int64
 * </pre>
 *
 * <p>Numbers are big-endian, and {@code utf} is that of {@link DataOutput#writeUTF}.
 *
 * @param <T> what is written
 */
public final class StateFormat<T> implements SimpleVersionedSerializer<T> {
  /** Of what writers hand on. */
  public static final StateFormat<StagedBatch> BATCH =
      new StateFormat<>(StateFormat::write, StateFormat::readBatch);

  /** Of committables. */
  public static final StateFormat<Transaction> TRANSACTION =
      new StateFormat<>(StateFormat::write, StateFormat::readTransaction);

  static final StateFormat<ChainEnd> CHAIN_END =
      new StateFormat<>(StateFormat::write, in -> new ChainEnd(in.readUTF(), in.readLong()));

  private static final int VERSION = 1;

  private final BiConsumerWithException<T, DataOutput, IOException> writer;
  private final FunctionWithException<DataInput, T, IOException> reader;

  private StateFormat(
      BiConsumerWithException<T, DataOutput, IOException> writer,
      FunctionWithException<DataInput, T, IOException> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  @Override
  public int getVersion() {
    return VERSION;
  }

  @Override
  public byte[] serialize(T value) throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(64);
    writer.accept(value, out);
    return out.getCopyOfBuffer();
  }

  @Override
  public T deserialize(int version, byte[] bytes) throws IOException {
    if (version != VERSION) {
      throw new IOException(
          "state of a Vicinal sink in version %d; expected %d: use the connector that wrote it"
              .formatted(version, VERSION));
    }
    return reader.apply(new DataInputDeserializer(bytes));
  }

  private static void write(StagedBatch batch, DataOutput out) throws IOException {
    out.writeLong(batch.part().id().getMostSignificantBits());
    out.writeLong(batch.part().id().getLeastSignificantBits());
    out.writeInt(batch.changes());
    out.writeLong(batch.bytes());
    out.writeLong(batch.firstMillis());
  }

  private static StagedBatch readBatch(DataInput in) throws IOException {
    StagedPart part = new StagedPart(new UUID(in.readLong(), in.readLong()));
    return new StagedBatch(part, in.readInt(), in.readLong(), in.readLong());
  }

  private static void write(Transaction transaction, DataOutput out) throws IOException {
    out.writeUTF(transaction.writer());
    out.writeLong(transaction.previous());
    out.writeLong(transaction.checkpoint());
    out.writeInt(transaction.batches().size());
    for (StagedBatch batch : transaction.batches()) {
      write(batch, out);
    }
  }

  private static Transaction readTransaction(DataInput in) throws IOException {
    String writer = in.readUTF();
    long previous = in.readLong();
    long checkpoint = in.readLong();
    List<StagedBatch> batches = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      batches.add(readBatch(in));
    }
    return new Transaction(writer, previous, checkpoint, batches);
  }

  private static void write(ChainEnd end, DataOutput out) throws IOException {
    out.writeUTF(end.writer());
    out.writeLong(end.number());
  }
}
