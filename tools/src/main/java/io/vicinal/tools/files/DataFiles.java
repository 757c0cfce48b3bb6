package io.vicinal.tools.files;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.SystemFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the files of a table, leaving out what Spark, Hive and pyarrow leave out. */
final class DataFiles {
  private static final Pattern DIGITS = Pattern.compile("\\d{1,18}");

  /** Their directories keep the files of deleted rows, which only their logs tell apart. */
  private static final Pattern TABLE_LOG =
      Pattern.compile("_delta_log|\\.hoodie|.*\\.metadata\\.json");

  private DataFiles() {}

  /**
   * The file itself, or those below a directory in the order of their names.
   *
   * @param notes is told of files that are skipped for their names, such as a README
   */
  static List<DataFile> find(Path path, Consumer<String> notes) {
    if (Files.isRegularFile(path)) {
      return List.of(new DataFile(path, Map.of()));
    }
    if (!Files.isDirectory(path)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Files.exists(path)
              ? path + " is a pipe or a device; expected a file, which is read twice"
              : "there is no file " + path);
    }
    List<Path> all = walk(path);
    if (all.isEmpty()) {
      throw FileFaults.of(
          path, "a directory without data; expected Parquet, CSV, JSON or .npy files");
    }
    // Hive's files have no extension.
    Map<Boolean, List<Path>> named =
        all.stream().collect(Collectors.partitioningBy(file -> FileKind.ofName(file).isPresent()));
    List<Path> data = named.getOrDefault(true, List.of());
    List<Path> others = named.getOrDefault(false, List.of());
    if (!data.isEmpty() && !others.isEmpty()) {
      notes.accept("skipped, as their names tell no format of data: " + others);
    }
    return (data.isEmpty() ? others : data)
        .stream().map(file -> DataFile.below(path, file)).toList();
  }

  private static List<Path> walk(Path directory) {
    Map<String, Path> found = new TreeMap<>();
    try {
      Files.walkFileTree(
          directory,
          Set.of(FileVisitOption.FOLLOW_LINKS),
          Integer.MAX_VALUE,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              return folder.equals(directory) || isData(directory, folder)
                  ? FileVisitResult.CONTINUE
                  : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              // Spark leaves empty files of text. An empty one of Parquet is damaged.
              boolean empty =
                  attributes.size() == 0
                      && !FileKind.ofName(file).equals(Optional.of(FileKind.PARQUET));
              if (isData(directory, file) && !empty) {
                found.put(sortKey(file), file);
              }
              return FileVisitResult.CONTINUE;
            }

            // A folder is opened before it can be skipped, and only root may open lost+found.
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
              if (file.equals(directory) || isData(directory, file)) {
                throw e;
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw FileFaults.unreadable(directory, e);
    }
    return List.copyOf(found.values());
  }

  private static boolean isData(Path directory, Path entry) {
    String name = String.valueOf(entry.getFileName());
    if (TABLE_LOG.matcher(name).matches()) {
      throw FileFaults.of(
          directory,
          "a table of Delta, Iceberg or Hudi (it has %s), whose files may hold deleted rows;"
                  .formatted(name)
              + " expected plain files: load it with Spark");
    }
    return !SystemFiles.matches(entry) && (!name.startsWith("_") || name.contains("="));
  }

  /** So that part-2 comes before part-10. */
  private static String sortKey(Path file) {
    return DIGITS
            .matcher(file.toString())
            .replaceAll(number -> "0".repeat(18 - number.group().length()) + number.group())
        + file;
  }
}
