package io.vicinal.spark.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.security.PrivilegedExceptionAction;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads by range, from local files that pass for those of S3A. */
final class HadoopRangesTest {
  private static final AtomicReference<String> LAST_OPEN = new AtomicReference<>();

  private final UserGroupInformation user = UserGroupInformation.createRemoteUser("ann");
  private final java.nio.file.Path file;
  private final HadoopRanges ranges;

  /** Notes who opens a file, and by which stream. */
  static final class LocalStore extends RawLocalFileSystem {
    @Override
    public URI getUri() {
      return URI.create("s3a:///");
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
      LAST_OPEN.set(
          UserGroupInformation.getCurrentUser().getUserName()
              + (" " + getConf().get("fs.s3a.input.stream.type")));
      return super.open(path, bufferSize);
    }
  }

  HadoopRangesTest(@TempDir java.nio.file.Path folder) throws IOException, InterruptedException {
    file = Files.write(folder.resolve("file"), new byte[] {0, 1, 2, 3, 4});
    Configuration settings = new Configuration();
    settings.set("fs.s3a.impl", LocalStore.class.getName());
    Path root = new Path("s3a://" + folder);
    PrivilegedExceptionAction<HadoopRanges> opening =
        () -> HadoopRanges.open(root.getFileSystem(settings), root);
    ranges = user.doAs(opening);
  }

  @AfterEach
  void closeClients() throws IOException {
    FileSystem.closeAllForUGI(user);
  }

  @Test
  void readsAsTheUserWhoOpenedItAndWithoutReadAhead() {
    byte[] bytes = new byte[2];

    assertThat(ranges.list("")).containsExactly(Map.entry("file", 5L));
    ranges.read("file", 2, bytes);

    assertThat(bytes).containsExactly(2, 3);
    assertThat(LAST_OPEN).hasValue("ann classic");
  }

  @Test
  void aShortOrMissingFileIsDamage() throws IOException {
    assertThatThrownBy(() -> ranges.read("file", 4, new byte[2]))
        .hasMessageContainingAll("damaged file s3a:" + file, "2 more bytes");
    Files.delete(file);
    assertThatThrownBy(() -> ranges.read("file", 0, new byte[2]))
        .hasMessageContaining("load it again");
    assertThat(ranges.list("gone")).isEmpty();
  }
}
