package io.vicinal.flink.source;

import io.vicinal.api.ChangeRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.util.function.BiConsumerWithException;
import org.apache.flink.util.function.FunctionWithException;

/**
 * The bytes of the source's state, as {@link java.io.DataOutput} writes them. Version 1:
 *
 * <pre>
 * split       part:int parts:int from:utf to:utf count:int fingerprint:long...
 * enumerator  changelog:boolean follower:utf parts:int count:int split...
 * </pre>
 *
 * <p>An empty {@code from} is none. Savepoints outlive releases: a change is a new version, and the
 * old ones are still read.
 */
final class StateFormat<T> implements SimpleVersionedSerializer<T> {
  static final StateFormat<VicinalSplit> SPLITS =
      new StateFormat<>(StateFormat::writeSplit, StateFormat::readSplit);
  static final StateFormat<EnumeratorState> ENUMERATOR =
      new StateFormat<>(StateFormat::writeEnumerator, StateFormat::readEnumerator);

  private static final int VERSION = 1;

  private final BiConsumerWithException<T, DataOutputSerializer, IOException> writer;
  private final FunctionWithException<DataInputDeserializer, T, IOException> reader;

  private StateFormat(
      BiConsumerWithException<T, DataOutputSerializer, IOException> writer,
      FunctionWithException<DataInputDeserializer, T, IOException> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  @Override
  public int getVersion() {
    return VERSION;
  }

  @Override
  public byte[] serialize(T state) throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(256);
    writer.accept(state, out);
    return out.getCopyOfBuffer();
  }

  @Override
  public T deserialize(int version, byte[] bytes) throws IOException {
    if (version != VERSION) {
      throw new IOException(
          "state of a Vicinal source in version %d; expected %d, or a newer connector"
              .formatted(version, VERSION));
    }
    return reader.apply(new DataInputDeserializer(bytes));
  }

  private static void writeSplit(VicinalSplit split, DataOutputSerializer out) throws IOException {
    out.writeInt(split.part());
    out.writeInt(split.parts());
    out.writeUTF(split.range().from().orElse(""));
    out.writeUTF(split.range().to());
    out.writeInt(split.emitted().size());
    for (long fingerprint : split.emitted().toArray()) {
      out.writeLong(fingerprint);
    }
  }

  private static VicinalSplit readSplit(DataInputDeserializer in) throws IOException {
    int part = in.readInt();
    int parts = in.readInt();
    Optional<String> from = Optional.of(in.readUTF()).filter(name -> !name.isEmpty());
    ChangeRange range = new ChangeRange(from, in.readUTF());
    long[] emitted = new long[in.readInt()];
    for (int i = 0; i < emitted.length; i++) {
      emitted[i] = in.readLong();
    }
    return new VicinalSplit(part, parts, range, new Fingerprints(emitted));
  }

  private static void writeEnumerator(EnumeratorState state, DataOutputSerializer out)
      throws IOException {
    out.writeBoolean(state.changelog());
    out.writeUTF(state.follower());
    out.writeInt(state.parts());
    out.writeInt(state.unassigned().size());
    for (VicinalSplit split : state.unassigned()) {
      writeSplit(split, out);
    }
  }

  private static EnumeratorState readEnumerator(DataInputDeserializer in) throws IOException {
    boolean changelog = in.readBoolean();
    String follower = in.readUTF();
    int parts = in.readInt();
    List<VicinalSplit> unassigned = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      unassigned.add(readSplit(in));
    }
    return new EnumeratorState(changelog, follower, parts, unassigned);
  }
}
