package io.vicinal.flink.connection;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.util.function.BiConsumerWithException;
import org.apache.flink.util.function.FunctionWithException;

/**
 * Writes and reads state in one version of its format, reads earlier ones, and refuses others.
 * Thread safe.
 *
 * @param <T> what is written
 * @param earlier the readers of those, by their versions
 */
public record StateSerializer<T>(
    int version,
    BiConsumerWithException<T, DataOutput, IOException> writer,
    FunctionWithException<DataInput, T, IOException> reader,
    Map<Integer, FunctionWithException<DataInput, T, IOException>> earlier)
    implements SimpleVersionedSerializer<T> {
  /** Of a format that has had no other version. */
  public StateSerializer(
      int version,
      BiConsumerWithException<T, DataOutput, IOException> writer,
      FunctionWithException<DataInput, T, IOException> reader) {
    this(version, writer, reader, Map.of());
  }

  @Override
  public int getVersion() {
    return version;
  }

  @Override
  public byte[] serialize(T value) throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(64);
    writer.accept(value, out);
    return out.getCopyOfBuffer();
  }

  @Override
  public T deserialize(int found, byte[] bytes) throws IOException {
    FunctionWithException<DataInput, T, IOException> known =
        found == version ? reader : earlier.get(found);
    if (known == null) {
      throw new IOException(
          "state of Vicinal's connector in version %d; expected %d: use the one that wrote it"
              .formatted(found, version));
    }
    return known.apply(new DataInputDeserializer(bytes));
  }
}
