package io.vicinal.tools.parquet;

import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Path;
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

/** Begins Parquet files with the columns of {@link RecordColumns}. */
public final class ParquetOutput {
  /** What is in memory before it goes to the file. */
  private static final long ROW_GROUP_BYTES = 64L << 20;

  /** Where vectors are long, a hundred rows, which is the library's number, are many megabytes. */
  private static final int ROWS_BEFORE_SIZE_CHECK = 10;

  private ParquetOutput() {}

  /** A writer of the table's records, for one thread. */
  public static ParquetWriter<VectorRecord> open(Path file, ExportedTable table)
      throws IOException {
    return open(file, table, ROW_GROUP_BYTES);
  }

  static ParquetWriter<VectorRecord> open(Path file, ExportedTable table, long rowGroupBytes)
      throws IOException {
    return new Builder(file, table).withRowGroupSize(rowGroupBytes).build();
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
              .map(spec -> Json.writeString(CollectionJson.of(spec)))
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
