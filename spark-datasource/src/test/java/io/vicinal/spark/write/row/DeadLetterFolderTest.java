package io.vicinal.spark.write.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of dead letters when the commit of their records fails. */
final class DeadLetterFolderTest {
  private final Path folder;

  DeadLetterFolderTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void theyStayIfTheRecordsMayBeVisible() {
    assertThatThrownBy(() -> commitFailingWith(ErrorCode.UNKNOWN_OUTCOME))
        .hasMessageContainingAll("no commit", "_job.chosen");

    assertThat(folder.resolve("_job.chosen/part-00007.json")).exists();
  }

  @Test
  void theyGoIfTheRecordsAreNot() {
    assertThatThrownBy(() -> commitFailingWith(ErrorCode.UNAVAILABLE))
        .hasMessageContaining("no commit");

    assertThat(folder).isEmptyDirectory();
  }

  private void commitFailingWith(ErrorCode code) throws IOException {
    DeadLetterFolder letters = DeadLetterFolder.create(folder.toString(), new Configuration());
    letters.ofAttempts("job").create("attempt").close();
    letters.commit(
        "job",
        Map.of(7, "attempt"),
        () -> {
          throw new VicinalException(code, "no commit");
        });
  }
}
