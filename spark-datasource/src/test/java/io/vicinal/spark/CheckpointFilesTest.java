package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.spark.checkpoint.CheckpointFiles;
import io.vicinal.spark.directory.SyncCommit;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(SparkFixture.Extension.class)
final class CheckpointFilesTest {
  @Test
  void aRetriedTaskAndALaterJobFindAllButTornAndDamagedEntries(
      SparkFixture spark, @TempDir Path folder) throws IOException {
    SparkSession session = spark.interpretingSession();
    CheckpointFiles files =
        session.withActive(() ->
            new CheckpointFiles(
                SyncCommit.begin(folder.toString(), CaseInsensitiveStringMap.empty()).files()));
    CheckpointFiles.Job job = session.withActive(() -> files.begin(MockEndpoint.DIMENSION));

    assertThat(embed(job.open(), 300)).isEqualTo(300);
    assertThat(embed(job.open(), 310)).isEqualTo(10);

    try (Stream<Path> all = Files.walk(folder)) {
      Path file = all.filter(Files::isRegularFile).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[EmbeddingCache.KEY_BYTES]++;
      Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
    }
    CheckpointFiles.Job later = session.withActive(() -> files.begin(MockEndpoint.DIMENSION));
    assertThat(embed(later.open(), 310)).isEqualTo(2);
  }

  /** Returns how many of some texts reach the model. */
  private static int embed(EmbeddingCache cache, int count) {
    List<String> texts = IntStream.range(0, count).mapToObj(i -> "text " + i).toList();
    List<String> sent = new ArrayList<>();
    TextVectors result =
        cache.embed(
            "model",
            texts,
            32,
            some -> {
              sent.addAll(some);
              return TextVectors.of(some, same -> some.stream().map(MockEndpoint::vector).toList());
            });
    assertThat(result.inOrder(texts))
        .containsExactlyElementsOf(texts.stream().map(MockEndpoint::vector).toList());
    return sent.size();
  }
}
