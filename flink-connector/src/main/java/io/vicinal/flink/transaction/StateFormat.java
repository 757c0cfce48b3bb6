package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;
import io.vicinal.flink.connection.StateSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The bytes of what the sink sends between its operators and keeps in checkpoints:
 *
 * <pre>
 * part        = id:uuid(16)
 * batch       = part changes:int32 bytes:int64 firstMillis:int64
 * transaction = writer:utf previous:link checkpoint:int64 count:int32 batch{count}
 *               inProperty:boolean
 * chain end   = writer:utf link
 * link        = number:int64 present:boolean [fingerprint:uuid(16)]
 * </pre>
 *
 * <p>Numbers are big-endian, and {@code utf} is that of {@link DataOutput#writeUTF}. Version 1 of
 * transactions and chain ends has a number for a link, and is packed.
 */
public final class StateFormat {
  private static final int VERSION = 1;
  private static final int WITH_LINKS = 2;

  /** Of what writers hand on. */
  public static final StateSerializer<StagedBatch> BATCH =
      new StateSerializer<>(VERSION, StateFormat::write, StateFormat::readBatch);

  /** Of committables. */
  public static final StateSerializer<Transaction> TRANSACTION =
      new StateSerializer<>(
          WITH_LINKS,
          StateFormat::write,
          StateFormat::readTransaction,
          Map.of(VERSION, StateFormat::readPackedTransaction));

  static final StateSerializer<ChainEnd> CHAIN_END =
      new StateSerializer<>(
          WITH_LINKS,
          StateFormat::write,
          in -> new ChainEnd(in.readUTF(), readLink(in)),
          Map.of(VERSION, in -> new ChainEnd(in.readUTF(), Link.of(in.readLong()))));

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
    write(transaction.previous(), out);
    out.writeLong(transaction.checkpoint());
    out.writeInt(transaction.batches().size());
    for (StagedBatch batch : transaction.batches()) {
      write(batch, out);
    }
    out.writeBoolean(transaction.form() == Link.Form.PROPERTY);
  }

  private static Transaction readTransaction(DataInput in) throws IOException {
    return new Transaction(
        in.readUTF(),
        readLink(in),
        in.readLong(),
        readBatches(in),
        in.readBoolean() ? Link.Form.PROPERTY : Link.Form.PACKED);
  }

  private static Transaction readPackedTransaction(DataInput in) throws IOException {
    return new Transaction(
        in.readUTF(), Link.of(in.readLong()), in.readLong(), readBatches(in), Link.Form.PACKED);
  }

  private static List<StagedBatch> readBatches(DataInput in) throws IOException {
    List<StagedBatch> batches = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      batches.add(readBatch(in));
    }
    return batches;
  }

  private static void write(Link link, DataOutput out) throws IOException {
    out.writeLong(link.number());
    out.writeBoolean(link.fingerprint().isPresent());
    if (link.fingerprint().isPresent()) {
      write(new StagedPart(link.fingerprint().get()), out);
    }
  }

  private static Link readLink(DataInput in) throws IOException {
    return new Link(
        in.readLong(), in.readBoolean() ? Optional.of(readPart(in).id()) : Optional.empty());
  }

  private static void write(ChainEnd end, DataOutput out) throws IOException {
    out.writeUTF(end.writer());
    write(end.link(), out);
  }
}
