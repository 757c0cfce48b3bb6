package io.vicinal.tools.parquet;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.io.api.GroupConverter;
import org.apache.parquet.io.api.RecordMaterializer;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a Parquet file, one after the other. It holds the pages of one row group in memory.
 * For one thread.
 */
public final class ParquetSource implements AutoCloseable {
  private final Path path;
  private final ParquetFileReader reader;
  private MessageType selected;
  private ColumnDecoder decoder;
  private @Nullable RecordReader<Map<String, @Nullable Object>> group;
  private long left;

  private ParquetSource(Path path, ParquetFileReader reader) {
    this.path = path;
    this.reader = reader;
    this.selected = reader.getFileMetaData().getSchema();
    this.decoder = NestedDecoders.struct(selected);
  }

  /**
   * Opens a file.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is no Parquet
   */
  public static ParquetSource open(Path path) {
    if (!Files.isRegularFile(path)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Files.isDirectory(path)
              ? path + " is a directory; expected a Parquet file"
              : "there is no file " + path);
    }
    ParquetReadOptions options =
        ParquetReadOptions.builder(new PlainParquetConfiguration())
            .withCodecFactory(new ParquetCodecs())
            .usePageChecksumVerification(true)
            .build();
    try {
      return new ParquetSource(path, ParquetFileReader.open(new LocalInputFile(path), options));
    } catch (IOException | RuntimeException e) {
      throw unreadable(path, e);
    }
  }

  /** The number of rows. */
  public long rows() {
    return reader.getRecordCount();
  }

  /** The columns that {@link #next} reads: all, or those that were selected. */
  public List<Field> columns() {
    return decoder.field().getChildren();
  }

  /** What the writer noted beside the columns. */
  public Map<String, String> metadata() {
    return reader.getFileMetaData().getKeyValueMetaData();
  }

  /**
   * The collection whose records {@link RecordSink} wrote to the file; empty if others wrote it.
   *
   * @throws VicinalException if this release does not know such a collection
   */
  public Optional<CollectionSpec> collection() {
    return Optional.ofNullable(metadata().get(RecordColumns.COLLECTION))
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .map(document -> Json.read(document, CollectionJson.class, "collection in " + path))
        .map(CollectionJson::toSpec);
  }

  /** Reads only the columns of these names; before the first row. */
  public void select(Collection<String> names) {
    selected =
        new MessageType(
            selected.getName(),
            selected.getFields().stream().filter(each -> names.contains(each.getName())).toList());
    decoder = NestedDecoders.struct(selected);
    reader.setRequestedSchema(selected);
  }

  /**
   * The values of the next row by column, as {@link ValueConversion} takes them; null after the
   * last row.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the file is damaged
   */
  public @Nullable Map<String, @Nullable Object> next() {
    try {
      while (left == 0) {
        PageReadStore pages = reader.readNextRowGroup();
        if (pages == null) {
          return null;
        }
        left = pages.getRowCount();
        group =
            new ColumnIOFactory(reader.getFileMetaData().getCreatedBy())
                .getColumnIO(selected)
                .getRecordReader(pages, new Rows(decoder));
      }
      left--;
      return Objects.requireNonNull(group).read();
    } catch (IOException | RuntimeException e) {
      throw unreadable(path, e);
    }
  }

  @Override
  public void close() {
    try {
      reader.close();
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  /**
   * The library reports what is wrong with a file by exceptions of many classes, and names the file
   * by an object.
   */
  private static VicinalException unreadable(Path path, Exception cause) {
    String reason =
        Objects.requireNonNullElse(cause.getMessage(), cause.toString())
            .replaceAll(LocalInputFile.class.getName() + "@[0-9a-f]+", "it");
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "cannot read " + path + " as Parquet: " + Printable.of(reason),
        cause);
  }

  private static final class Rows extends RecordMaterializer<Map<String, @Nullable Object>> {
    private final GroupConverter root;
    private Map<String, @Nullable Object> row = new HashMap<>();

    @SuppressWarnings("unchecked") // That is what a struct is decoded to.
    Rows(ColumnDecoder struct) {
      this.root =
          struct
              .converter()
              .apply(value -> row = (Map<String, @Nullable Object>) value)
              .asGroupConverter();
    }

    @Override
    public Map<String, @Nullable Object> getCurrentRecord() {
      return row;
    }

    @Override
    public GroupConverter getRootConverter() {
      return root;
    }
  }
}
