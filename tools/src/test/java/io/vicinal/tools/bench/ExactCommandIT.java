package io.vicinal.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command where it measures, which takes seconds. */
@Tag("slow") // It runs a benchmark tool, which measures for seconds.
class ExactCommandIT {
  @Test
  void measuresSearchesForAllQueries(@TempDir Path folder) throws IOException {
    Path file = VectorFiles.fvecs(folder.resolve("a.fvecs"), VectorFiles.random(500, 96, 1));
    String command = "exact --metric cosine --threads 2 --base " + file + " --query " + file;

    BenchRun run = BenchRun.of(command);

    assertThat(run.exitCode()).as(run.errors()).isZero();
    List<String> lines = run.output().lines().toList();
    assertThat(lines).hasSize(5);
    for (String text : lines) {
      JsonNode line = new ObjectMapper().readTree(text);
      assertThat(line.path("threads").asInt()).isEqualTo(2);
      assertThat(line.path("seconds").asDouble()).isPositive();
    }
    assertThat(BenchRun.of(command + " --k 0").errors()).contains("--k is 0; expected 1 or more");
  }
}
