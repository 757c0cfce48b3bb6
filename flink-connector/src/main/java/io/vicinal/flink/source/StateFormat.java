package io.vicinal.flink.source;

import io.vicinal.api.ChangeRange;
import io.vicinal.flink.connection.StateSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The bytes of the source's state, as {@link DataOutput} writes them. Version 1:
 *
 * <pre>
 * split       part:int parts:int from:utf to:utf count:int fingerprint:long...
 * enumerator  changelog:boolean follower:utf parts:int count:int split...
 * </pre>
 *
 * <p>An empty {@code from} is none. Savepoints outlive releases: a change is a new version, and the
 * old ones are still read.
 */
final class StateFormat {
  private static final int VERSION = 1;

  static final StateSerializer<VicinalSplit> SPLITS =
      new StateSerializer<>(VERSION, StateFormat::writeSplit, StateFormat::readSplit);
  static final StateSerializer<EnumeratorState> ENUMERATOR =
      new StateSerializer<>(VERSION, StateFormat::writeEnumerator, StateFormat::readEnumerator);

  private StateFormat() {}

  private static void writeSplit(VicinalSplit split, DataOutput out) throws IOException {
    out.writeInt(split.part());
    out.writeInt(split.parts());
    out.writeUTF(split.range().from().orElse(""));
    out.writeUTF(split.range().to());
    out.writeInt(split.emitted().size());
    for (long fingerprint : split.emitted().toArray()) {
      out.writeLong(fingerprint);
    }
  }

  private static VicinalSplit readSplit(DataInput in) throws IOException {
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

  private static void writeEnumerator(EnumeratorState state, DataOutput out) throws IOException {
    out.writeBoolean(state.changelog());
    out.writeUTF(state.follower());
    out.writeInt(state.parts());
    out.writeInt(state.unassigned().size());
    for (VicinalSplit split : state.unassigned()) {
      writeSplit(split, out);
    }
  }

  private static EnumeratorState readEnumerator(DataInput in) throws IOException {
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
