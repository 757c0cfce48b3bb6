package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;
import io.vicinal.flink.connection.StateSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The bytes of what the sink sends between its operators and keeps in checkpoints. Version 1:
 *
 * <pre>
 * part        = id:uuid(16)
 * batch       = part changes:int32 bytes:int64 firstMillis:int64
 * transaction = writer:utf previous:int64 checkpoint:int64 count:int32 batch{count}
 * chain end   = writer:utf number:int64
 * </pre>
 *
 * <p>Numbers are big-endian, and {@code utf} is that of {@link DataOutput#writeUTF}.
 */
public final class StateFormat {
  private static final int VERSION = 1;

  /** Of what writers hand on. */
  public static final StateSerializer<StagedBatch> BATCH =
      new StateSerializer<>(VERSION, StateFormat::write, StateFormat::readBatch);

  /** Of committables. */
  public static final StateSerializer<Transaction> TRANSACTION =
      new StateSerializer<>(VERSION, StateFormat::write, StateFormat::readTransaction);

  static final StateSerializer<ChainEnd> CHAIN_END =
      new StateSerializer<>(
          VERSION, StateFormat::write, in -> new ChainEnd(in.readUTF(), in.readLong()));

  static final StateSerializer<StagedPart> PART =
      new StateSerializer<>(VERSION, StateFormat::write, StateFormat::readPart);

  private StateFormat() {}

  private static void write(StagedPart part, DataOutput out) throws IOException {
    out.writeLong(part.id().getMostSignificantBits());
    out.writeLong(part.id().getLeastSignificantBits());
  }

  private static StagedPart readPart(DataInput in) throws IOException {
    return new StagedPart(new UUID(in.readLong(), in.readLong()));
  }

  private static void write(StagedBatch batch, DataOutput out) throws IOException {
    write(batch.part(), out);
    out.writeInt(batch.changes());
    out.writeLong(batch.bytes());
    out.writeLong(batch.firstMillis());
  }

  private static StagedBatch readBatch(DataInput in) throws IOException {
    return new StagedBatch(readPart(in), in.readInt(), in.readLong(), in.readLong());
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
