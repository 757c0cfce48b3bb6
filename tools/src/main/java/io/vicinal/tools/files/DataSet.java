package io.vicinal.tools.files;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/** A file, or the files below a directory with their Hive partitions, as one table. */
public final class DataSet {
  private static final TextEncoding PARTITION_VALUES = new TextEncoding(FileOptions.Values.DEFAULT);
  private static final Pattern PADDING = Pattern.compile("^0+(?=[0-9])");

  private final Path path;
  private final List<DataFile> files;
  private final FileKind kind;
  private final FileFormat format;
  private final FileFormat.Contents contents;
  private final boolean nanIsNull;
  private final Map<String, ValueProfile> partitions = new LinkedHashMap<>();

  private DataSet(
      Path path,
      List<DataFile> files,
      FileKind kind,
      FileFormat format,
      FileFormat.Contents contents,
      FileOptions options) {
    this.path = path;
    this.files = files;
    this.kind = kind;
    this.format = format;
    this.contents = contents;
    this.nanIsNull = kind.isText() && !options.values().keepNan();
    for (DataFile file : files) {
      file.partition()
          .forEach((name, value) ->
              partitions
                  .computeIfAbsent(name, unused -> new ValueProfile())
                  .addText(value == null ? "" : value, NumberStyle.PLAIN));
    }
    // Polars keeps the columns in the files, too, and there they have their types.
    contents.columns().forEach(column -> partitions.remove(column.getName()));
  }

  /**
   * Finds the files and their columns. CSV and JSON are read to the end for that.
   *
   * @param notes is told what is no error, and worth knowing
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the file
   */
  public static DataSet open(Path path, FileOptions options, Consumer<String> notes) {
    List<DataFile> found = DataFiles.find(path, notes);
    List<DataFile> files = options.kind().map(kind -> only(kind, found, notes)).orElse(found);
    FileKind kind = options.kind().orElseGet(() -> commonKind(path, files));
    FileFormat format = kind.format(options, notes);
    return new DataSet(
        path,
        files,
        kind,
        format,
        format.survey(files.stream().map(DataFile::path).toList()),
        options);
  }

  /** The files with the names of a format; all if there are none. */
  private static List<DataFile> only(FileKind kind, List<DataFile> files, Consumer<String> notes) {
    List<DataFile> named =
        files.stream()
            .filter(file -> FileKind.ofName(file.path()).equals(Optional.of(kind)))
            .toList();
    if (!named.isEmpty() && named.size() < files.size()) {
      notes.accept("skipped " + (files.size() - named.size()) + " files of other formats");
    }
    return named.isEmpty() ? files : named;
  }

  private static FileKind commonKind(Path path, List<DataFile> files) {
    Map<FileKind, Path> examples = new TreeMap<>();
    files.forEach(file -> examples.putIfAbsent(FileKind.of(file.path()), file.path()));
    if (examples.size() > 1) {
      throw FileFaults.of(
          path, "files of several formats, as " + examples.values() + "; choose one with --format");
    }
    return examples.keySet().iterator().next();
  }

  /** The file or directory. */
  public Path path() {
    return path;
  }

  /** The format of the files. */
  public FileKind kind() {
    return kind;
  }

  /** The columns of the files, then those of the partitions. */
  public List<Field> columns() {
    return Stream.concat(contents.columns().stream(), ValueProfile.fieldsOf(partitions).stream())
        .toList();
  }

  /** The names of those columns. */
  public List<String> names() {
    return columns().stream().map(Field::getName).toList();
  }

  /** What the values of a column are. */
  public ValueEncoding encoding(String column) {
    return partitions.containsKey(column) ? DataSet::partitionValue : format.encoding();
  }

  /** Directories such as {@code month=01} are padded so that they sort, and still name numbers. */
  private static @Nullable Object partitionValue(
      AttributeType type, Object value, ScalarConverter scalars) {
    boolean unpad = TextEncoding.isNumeric(type) && value instanceof String;
    return PARTITION_VALUES.convert(
        type, unpad ? PADDING.matcher((String) value).replaceFirst("") : value, scalars);
  }

  /** Why a column of text lacks the type that most of its values have, if it does. */
  public Optional<String> typeReason(String column) {
    return Optional.ofNullable(contents.typeReasons().get(column));
  }

  /** Whether NaN marks a missing value. */
  public boolean nanIsNull() {
    return nanIsNull;
  }

  /** The number of rows. */
  public long rows() {
    return contents.rows();
  }

  /** The collection that the files were exported from, if they were. */
  public Optional<CollectionSpec> collection() {
    return contents.collection();
  }

  /** The rows of all files, from the first. They may lack all but these columns. */
  public RowReader read(Collection<String> columns) {
    return new Rows(columns);
  }

  private final class Rows implements RowReader {
    private final Collection<String> selected;
    private int index = -1;
    private @Nullable RowReader file;

    Rows(Collection<String> selected) {
      this.selected = selected;
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() {
      Map<String, @Nullable Object> row = file == null ? null : file.next();
      while (row == null && index + 1 < files.size()) {
        close();
        file = format.open(files.get(++index).path(), selected);
        row = file.next();
      }
      if (row != null) {
        addPartition(row);
      }
      return row;
    }

    private void addPartition(Map<String, @Nullable Object> row) {
      files
          .get(index)
          .partition()
          .forEach((name, value) -> {
            if (partitions.containsKey(name) || !row.containsKey(name)) {
              row.put(name, value);
            }
          });
    }

    @Override
    public String place() {
      return file == null ? path.toString() : file.place();
    }

    @Override
    public void close() {
      if (file != null) {
        file.close();
        file = null;
      }
    }
  }
}
