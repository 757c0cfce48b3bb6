package io.vicinal.spark.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeltaCommitsTest {
  private final Path log;
  private final DeltaCommits commits;

  DeltaCommitsTest(@TempDir Path table) throws IOException {
    log = Files.createDirectory(table.resolve("_delta_log"));
    commits = new DeltaCommits(new org.apache.hadoop.fs.Path(table.toUri()), new Configuration());
  }

  @Test
  void findsACommitByItsContentAndNotByItsNumber() throws IOException {
    Path file = Files.writeString(log.resolve("00000000000000010002.json"), "ours");
    Files.writeString(log.resolve("00000000000000020002.json"), "later");
    long id = SyncPosition.packed(7, commits.idOf(10_002)).commitId();

    assertThat(commits.find(id, 10_002)).hasValue(10_002);
    assertThat(commits.find(id, 25_000)).hasValue(10_002);
    assertThat(commits.find(id, 1)).isEmpty();
    Files.writeString(file, "theirs");
    assertThat(commits.find(id, 10_002)).isEmpty();
  }

  @Test
  void takesThePlainVersionsOfEarlierReleasesAndOfUnreadableCommits() {
    assertThat(commits.idOf(3)).isEqualTo(3);
    assertThat(commits.find(3, 5)).hasValue(3);
    assertThat(commits.find(3, 2)).isEmpty();
  }
}
