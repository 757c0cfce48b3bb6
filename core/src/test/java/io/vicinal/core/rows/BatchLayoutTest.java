package io.vicinal.core.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.flatbuffers.FlatBufferBuilder;
import io.vicinal.api.Attribute;
import io.vicinal.api.ScalarType;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.BlockFiles;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.FaultyDirectory;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.vector.ipc.message.ArrowBlock;
import org.apache.arrow.vector.types.Types.MinorType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.Test;

/** Batches of one row that Arrow reads, and that other programs may upload. */
class BatchLayoutTest {
  private static final Attribute YEAR = new Attribute("year", ScalarType.INT32);
  private static final Schema COLUMNS =
      new Schema(
          List.of(
              Field.nullable("_seq", MinorType.BIGINT.getType()),
              Field.nullable("id", MinorType.BIGINT.getType()),
              Field.nullable("year", MinorType.INT.getType())));

  @Test
  void readsAValueByItsValidityBit() {
    assertThat(records(0, 1, 1).orElseThrow().read(0).attributes()).containsEntry("year", 2026);
    assertThat(records(0, 1, 0).orElseThrow().read(0).attributes()).isEmpty();
  }

  @Test
  void leavesABatchWithoutValidityBitsOrAlignmentToArrow() {
    assertThat(records(0, 0, 1)).isEmpty();
    assertThat(records(1, 1, 1)).isEmpty();
  }

  /** Each of the six buffers has eight bytes of room, from a position on. */
  private static Optional<CachedRecords> records(int start, int validityBytes, int validity) {
    FlatBufferBuilder header = new FlatBufferBuilder();
    RecordBatch.startBuffersVector(header, 6);
    for (int buffer = 5; buffer >= 0; buffer--) {
      Buffer.createBuffer(header, 8L * buffer, buffer % 2 == 0 ? validityBytes : 8);
    }
    int buffers = header.endVector();
    RecordBatch.startRecordBatch(header);
    RecordBatch.addLength(header, 1);
    RecordBatch.addBuffers(header, buffers);
    header.finish(RecordBatch.endRecordBatch(header));
    BatchLayout layout =
        new BatchLayout(
            file(1, 0, 7, 0, 1, 0, 42, 0, validity, 0, 2026, 0),
            new ArrowBlock(start, 0, 48),
            COLUMNS,
            RecordBatch.getRootAsRecordBatch(header.dataBuffer()));
    return CachedRecords.of(layout, List.of(YEAR), Optional::of);
  }

  private static BlockFile file(int... ints) {
    FaultyDirectory directory = FaultyDirectory.create();
    try (ChecksummedOutput output = ChecksummedOutput.create(directory, "rows")) {
      output.putInts(ints, 0, ints.length);
      output.sync();
    }
    return BlockFiles.open(directory, "rows");
  }
}
