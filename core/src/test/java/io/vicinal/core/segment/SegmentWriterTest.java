package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.vector.ClusteredVectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SegmentWriterTest {
  private static final int DIMENSION = 64;
  private static final String SEGMENT = SegmentDescriptor.directory(1);

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final BufferAllocator allocator = new RootAllocator();

  @AfterEach
  void closeAllocator() {
    allocator.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"HNSW", "IVF"})
  void writesTheSameFilesAsAnUpgradeFromVersion1(IndexType index) {
    SegmentDescriptor written = write(disk, schema(index));
    FaultyDirectory direct = disk.subdirectory(SEGMENT);
    assertThat(direct.list()).contains("rows.arrow.crc", "v.norms", "attributes.idx.crc");
    Map<String, FileChecksum> version1 = new HashMap<>(written.files());
    version1.keySet().removeIf(name -> name.matches(".*[.](crc|norms)|attributes[.]idx"));

    FaultyDirectory receiver = FaultyDirectory.create();
    FaultyDirectory upgraded = receiver.subdirectory(SEGMENT);
    new SegmentDescriptor(
            1,
            written.uuid(),
            written.counts(),
            written.sequences(),
            version1,
            written.metadata(),
            Optional.empty())
        .write(upgraded);
    try (SegmentAssembly assembly = SegmentAssembly.begin(receiver, 1)) {
      version1.keySet().forEach(name -> assembly.append(name, ByteBuffer.wrap(direct.bytes(name))));
      assembly.finish(SegmentVersions.ALL, SchemaVersion.first(schema(index)), allocator);
    }

    assertThat(upgraded.list()).isEqualTo(direct.list());
    for (String name : direct.list()) {
      assertThat(upgraded.bytes(name)).as(name).isEqualTo(direct.bytes(name));
    }
  }

  @Test
  void readsEachLargeFileBackOnce() {
    Map<String, Long> bytesRead = new HashMap<>();
    SegmentDescriptor written = write(counting(disk, bytesRead), schema(IndexType.HNSW));

    for (String name : List.of("rows.arrow", "v.hnsw")) {
      long length = written.checksum(name).length();
      assertThat(bytesRead.get(name)).as(name).isBetween(length, length + length / 10);
    }
  }

  @Test
  void refusesAnIndexFileThatDiffersFromItsFooter() {
    try (IndexOutput output = new IndexOutput(disk, new UUID(1, 1), "v")) {
      IndexOutput.FileContent damaged =
          (directory, name, owner) -> {
            FileHeader header = new FileHeader(FileKind.NORMS, 1, owner);
            try (ChecksummedOutput file = ChecksummedOutput.createFramed(directory, name, header)) {
              file.putLong(0);
              file.finish();
            }
            byte[] bytes = disk.bytes(name);
            bytes[FileHeader.LENGTH] = 1;
            disk.overwrite(name, bytes);
          };
      assertThatThrownBy(() -> output.write("norms", damaged))
          .isInstanceOf(DamagedFileException.class)
          .hasMessageContaining("v.norms");
    }
  }

  private static CollectionSchema schema(IndexType index) {
    return new CollectionSchema(
        IdType.INT64,
        List.of(VectorField.of("v", DIMENSION, Metric.COSINE).with(index)),
        List.of(new Attribute("n", ScalarType.INT64)));
  }

  private SegmentDescriptor write(StorageDirectory parent, CollectionSchema schema) {
    List<VectorRecord> records = new ArrayList<>();
    for (float[] vector : ClusteredVectors.of(1, DIMENSION, 40).next(AttributeChoice.LEAST_ROWS)) {
      long id = records.size();
      records.add(
          new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(vector)), Map.of("n", id)));
    }
    Rows rows = SegmentFixture.rows(schema, records, 1500, allocator);
    try {
      return SegmentFixture.write(parent, 1, schema, rows, row -> true, allocator);
    } finally {
      rows.release();
    }
  }

  private static StorageDirectory counting(StorageDirectory files, Map<String, Long> bytesRead) {
    return new ForwardingDirectory(files) {
      @Override
      public StorageDirectory subdirectory(String name) {
        return counting(files.subdirectory(name), bytesRead);
      }

      @Override
      public ReadableFile open(String name) {
        return new CountedFile(files.open(name), bytes -> bytesRead.merge(name, bytes, Long::sum));
      }
    };
  }

  /** Counts positional reads, but not mappings, which read nothing by themselves. */
  private record CountedFile(ReadableFile file, LongConsumer count) implements ReadableFile {
    @Override
    public String location() {
      return file.location();
    }

    @Override
    public long length() {
      return file.length();
    }

    @Override
    public void read(long position, ByteBuffer target) {
      count.accept(target.remaining());
      file.read(position, target);
    }

    @Override
    public MappedRegion map(long position, long length) {
      return file.map(position, length);
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
