package io.vicinal.tools.parquet;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.CollectionDocument;
import io.vicinal.protocol.Json;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.conf.ParquetConfiguration;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.OutputFile;

/**
 * Writes the records of a collection to a new Parquet file, with the columns of {@link
 * RecordColumns}. Until {@link #finish} the file is hidden under another name beside its own, and
 * it is gone if the process ends before. For one thread.
 */
public final class RecordSink implements AutoCloseable {
  /** What is in memory before it goes to the file. */
  private static final long ROW_GROUP_BYTES = 64L << 20;

  /** Where vectors are long, a hundred rows, which is the library's number, are many megabytes. */
  private static final int ROWS_BEFORE_SIZE_CHECK = 10;

  private final Path target;
  private final Path temporary;
  private final Existing existing;
  private final ParquetWriter<VectorRecord> writer;
  private boolean ended;

  private RecordSink(
      Path target, Path temporary, Existing existing, ParquetWriter<VectorRecord> writer) {
    this.target = target;
    this.temporary = temporary;
    this.existing = existing;
    this.writer = writer;
  }

  /**
   * Begins a file.
   *
   * @param existing whether it may take the place of another
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there can be no such file
   */
  public static RecordSink create(Path target, ExportedTable table, Existing existing) {
    return create(target, table, existing, ROW_GROUP_BYTES);
  }

  /** As above, with so many bytes in memory before they go to the file. */
  static RecordSink create(
      Path target, ExportedTable table, Existing existing, long rowGroupBytes) {
    Path folder = target.toAbsolutePath().getParent();
    if (folder == null || Files.isDirectory(target)) {
      throw refusal(target + " is a directory; expected the name of a file");
    }
    if (!Files.isDirectory(folder)) {
      throw refusal("there is no directory " + folder + " for " + target.getFileName());
    }
    if (existing == Existing.KEPT && Files.exists(target)) {
      throw exists(target);
    }
    String name = "." + target.getFileName() + "." + ProcessHandle.current().pid() + ".part";
    Path temporary = folder.resolve(name);
    // Also when the process is interrupted.
    temporary.toFile().deleteOnExit();
    try {
      Builder builder = new Builder(temporary, table).withRowGroupSize(rowGroupBytes);
      return new RecordSink(target, temporary, existing, builder.build());
    } catch (IOException e) {
      throw failure("cannot write to " + folder, e);
    }
  }

  /** Appends a record that fits the table. */
  public void write(VectorRecord record) {
    try {
      writer.write(record);
    } catch (IOException e) {
      throw failure("cannot write " + target, e);
    }
  }

  /**
   * Gives the file its name, once it is complete and durable.
   *
   * @return its size in bytes
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is one of that name by now
   */
  public long finish() {
    try {
      writer.close();
      // The name could reach the disk before the content.
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
      if (existing == Existing.KEPT) {
        Files.move(temporary, target);
      } else {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      }
      ended = true;
      return Files.size(target);
    } catch (FileAlreadyExistsException e) {
      throw exists(target);
    } catch (IOException e) {
      throw failure("cannot write " + target, e);
    }
  }

  /** Removes what is there of a file that was not finished; idempotent. */
  @Override
  public void close() {
    if (ended) {
      return;
    }
    ended = true;
    try {
      writer.close();
    } catch (IOException e) {
      throw failure("cannot close " + temporary, e);
    } finally {
      remove();
    }
  }

  private void remove() {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      throw failure("cannot remove " + temporary, e);
    }
  }

  private static VicinalException exists(Path target) {
    return refusal(target + " exists; expected another name, or --overwrite to replace it");
  }

  private static VicinalException refusal(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }

  private static VicinalException failure(String what, IOException cause) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        what + ": " + cause.getClass().getSimpleName() + " " + cause.getMessage(),
        cause);
  }

  private static final class Builder extends ParquetWriter.Builder<VectorRecord, Builder> {
    private final ExportedTable table;

    Builder(Path file, ExportedTable table) {
      this(new LocalOutputFile(file), table);
    }

    private Builder(OutputFile file, ExportedTable table) {
      super(file);
      this.table = table;
      withConf(new PlainParquetConfiguration());
      withWriteMode(ParquetFileWriter.Mode.OVERWRITE);
      withCodecFactory(new ParquetCodecs());
      withCompressionCodec(CompressionCodecName.ZSTD);
      withMinRowCountForPageSizeCheck(ROWS_BEFORE_SIZE_CHECK);
      for (String path : RecordColumns.components(table.columns())) {
        // Components are all different, and nobody looks for one.
        withDictionaryEncoding(path, false);
        withStatisticsEnabled(path, false);
      }
    }

    @Override
    protected Builder self() {
      return this;
    }

    @Override
    protected WriteSupport<VectorRecord> getWriteSupport(ParquetConfiguration configuration) {
      Map<String, String> metadata =
          table
              .collection()
              .map(spec -> Json.writeString(CollectionDocument.of(spec)))
              .map(document -> Map.of(RecordColumns.COLLECTION, document))
              .orElse(Map.of());
      return new RecordWriting(table, metadata);
    }

    @Override
    @SuppressWarnings("deprecation") // It is abstract all the same.
    protected WriteSupport<VectorRecord> getWriteSupport(Configuration configuration) {
      throw new UnsupportedOperationException("Hadoop's configuration is not used (decision 0051)");
    }
  }
}
