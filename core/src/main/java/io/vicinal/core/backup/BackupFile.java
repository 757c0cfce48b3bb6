package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A file of a backup. Two that are equal have the same content, whatever backups they are of.
 *
 * @param directories those it is in, from that of the backup on, as in {@code shard-0, segment-7}
 * @param name its name in the collection
 * @param length of its content in bytes
 * @param sha256 of its content, as 64 hexadecimal digits
 * @param compression how the content is stored
 * @param chunks the objects that hold its content, in order; none in a directory
 */
record BackupFile(
    List<String> directories,
    String name,
    long length,
    String sha256,
    Compression compression,
    List<String> chunks) {
  private static final String SEPARATOR = "/";

  BackupFile {
    directories = List.copyOf(directories);
    chunks = List.copyOf(chunks);
  }

  BackupFile(
      List<String> directories, String name, long length, String sha256, Compression compression) {
    this(directories, name, length, sha256, compression, List.of());
  }

  /** The name under which the backup has it. */
  String storedName() {
    return compression.storedName(name);
  }

  /** Its place in the collection, from the directory of the backup on. */
  String path() {
    return directories.isEmpty() ? name : String.join(SEPARATOR, directories) + SEPARATOR + name;
  }

  /** The directory that it is in, below one that holds what the backup does. */
  StorageDirectory home(StorageDirectory top) {
    return home(top, directories);
  }

  static StorageDirectory home(StorageDirectory top, List<String> directories) {
    StorageDirectory home = top;
    for (String each : directories) {
      home = home.subdirectory(each);
    }
    return home;
  }

  void write(ObjectNode json) {
    json.put("path", path());
    json.put("length", length);
    json.put("sha256", sha256);
    json.put("compression", compression.name().toLowerCase(Locale.ROOT));
    if (!chunks.isEmpty()) {
      chunks.forEach(json.putArray("chunks")::add);
    }
  }

  static BackupFile read(StoredJson json) {
    List<String> path = Arrays.asList(json.text("path").split(SEPARATOR, -1));
    int last = path.size() - 1;
    if (!path.stream().allMatch(StorageDirectory::isName)) {
      throw json.damaged("a path of legal names", json.text("path"));
    }
    return new BackupFile(
        path.subList(0, last),
        path.get(last),
        json.number("length"),
        json.text("sha256"),
        compression(json),
        ObjectLayout.chunkNames(json));
  }

  private static Compression compression(StoredJson json) {
    String name = json.text("compression");
    return Arrays.stream(Compression.values())
        .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(name))
        .findFirst()
        .orElseThrow(() -> json.damaged("compression none or zstd", name));
  }
}
