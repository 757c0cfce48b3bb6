package io.vicinal.tools.files;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.NarrowDecimals;
import io.vicinal.arrow.TensorLayout;
import io.vicinal.protocol.json.Json;
import io.vicinal.tools.parquet.ParquetSource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.Schema;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/** Parquet. The files of a table may differ in their columns; see {@link SchemaUnion}. */
final class ParquetFormat implements FileFormat {
  private final Consumer<String> notes;
  private final Set<String> unusedSchemas = new HashSet<>();

  ParquetFormat(Consumer<String> notes) {
    this.notes = notes;
  }

  @Override
  public Contents survey(List<Path> files) {
    List<Field> columns = null;
    Optional<CollectionSpec> collection = Optional.empty();
    long rows = 0;
    for (Path file : files) {
      try (ParquetSource source = ParquetSource.open(file)) {
        List<Field> own = new ArrayList<>(source.columns());
        RangeIndex.of(source)
            .ifPresent(index -> own.add(0, ArrowSchemas.column(index.name(), ScalarType.INT64)));
        if (columns == null) {
          noteDurations(source);
        }
        columns = columns == null ? own : SchemaUnion.of(columns, own);
        collection = collection.or(source::collection);
        rows += source.rows();
      }
    }
    return new Contents(Objects.requireNonNull(columns), rows, collection);
  }

  /** Parquet stores a duration as a bare integer, and only Arrow's metadata has its unit. */
  private void noteDurations(ParquetSource source) {
    for (Field column : arrowColumns(source)) {
      if (column.getType() instanceof ArrowType.Duration duration) {
        notes.accept(
            "column '%s' holds durations, which are imported as int64 %ss"
                .formatted(
                    Printable.of(column.getName()),
                    duration.getUnit().name().toLowerCase(Locale.ROOT)));
      }
    }
  }

  /** The columns as Arrow had them; none if the file is from another writer. */
  private List<Field> arrowColumns(ParquetSource source) {
    String encoded = source.metadata().get("ARROW:schema");
    if (encoded == null) {
      return List.of();
    }
    try (ReadChannel message =
        new ReadChannel(
            Channels.newChannel(new ByteArrayInputStream(Base64.getDecoder().decode(encoded))))) {
      Message header = MessageSerializer.readMessage(message).getMessage();
      return NarrowDecimals.readSchema((Schema) header.header(new Schema())).getFields();
    } catch (IOException | RuntimeException e) {
      if (unusedSchemas.add(encoded)) {
        notes.accept("the Arrow schema in the file is not used: " + Printable.of(e.toString()));
      }
      return List.of();
    }
  }

  /** Parquet stores a tensor as a list, and only Arrow's metadata has the order of that. */
  private Map<String, TensorLayout> tensors(ParquetSource source) {
    Map<String, TensorLayout> tensors = new HashMap<>();
    for (Field column : arrowColumns(source)) {
      TensorLayout.of(column).ifPresent(layout -> tensors.put(column.getName(), layout));
    }
    return tensors;
  }

  @Override
  public RowReader open(Path file, Collection<String> columns) {
    ParquetSource source = ParquetSource.open(file);
    // Before the selection, which may hide a column of the index's name.
    Optional<RangeIndex> range = RangeIndex.of(source);
    source.select(columns);
    Map<String, TensorLayout> tensors = tensors(source);
    return new RowReader() {
      private long row = -1;

      @Override
      public @Nullable Map<String, @Nullable Object> next() {
        Map<String, @Nullable Object> values = source.next();
        row++;
        if (values == null) {
          return null;
        }
        range.ifPresent(index -> values.put(index.name(), index.start() + row * index.step()));
        tensors.forEach((name, layout) ->
            values.computeIfPresent(
                name,
                (unused, value) -> value instanceof List<?> list ? layout.flatten(list) : value));
        return values;
      }

      @Override
      public String place() {
        return file + ", row " + row;
      }

      @Override
      public void close() {
        source.close();
      }
    };
  }

  @Override
  public ValueEncoding encoding() {
    return ValueEncoding.TYPED;
  }

  /** A named index of evenly spaced integers, which pandas keeps in the metadata alone. */
  private record RangeIndex(String name, long start, long step) {
    static Optional<RangeIndex> of(ParquetSource source) {
      // Other parts of the document may hold NaN, which is not JSON.
      Matcher range =
          Pattern.compile("\"index_columns\": *\\[(\\{\"kind\": *\"range\"[^{}]*\\})\\]")
              .matcher(source.metadata().getOrDefault("pandas", ""));
      if (!range.find()) {
        return Optional.empty();
      }
      JsonNode index = Json.readTree(range.group(1).getBytes(StandardCharsets.UTF_8), "index");
      String name = index.path("name").textValue();
      long start = index.path("start").asLong();
      long step = index.path("step").asLong();
      // A part of a table has the metadata of the whole.
      boolean describesFile =
          step != 0
              && -Math.floorDiv(start - index.path("stop").asLong(), step) == source.rows()
              && source.columns().stream().noneMatch(column -> column.getName().equals(name));
      return name != null && describesFile
          ? Optional.of(new RangeIndex(name, start, step))
          : Optional.empty();
    }
  }
}
