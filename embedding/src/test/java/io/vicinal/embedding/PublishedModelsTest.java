package io.vicinal.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vicinal.testkit.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Models from Hugging Face against sentence-transformers on PyTorch, which embeds one by one. */
@Tag("slow") // Downloads and exports 2 GB, once.
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PublishedModelsTest {
  private static final Path MODELS = Path.of("target", "published-models");
  private static final Path RERANKERS = Path.of("target", "published-rerankers");
  private static final String PYTHON = "VICINAL_TORCH_PYTHON";

  record Reference(
      List<String> texts, List<float[]> vectors, List<float[]> documents, List<float[]> queries) {}

  record Scores(List<String> queries, List<String> texts, List<float[]> scores) {}

  private static void export(String script, Path models) throws IOException, InterruptedException {
    if (Files.exists(models)) {
      return;
    }
    String python = System.getenv(PYTHON);
    if (python == null) {
      Prerequisite.missing(PYTHON + ", a Python with sentence-transformers and onnx");
    }
    Path fresh = Files.createTempDirectory(models.getParent(), "exporting");
    Path log = fresh.resolve("log");
    Process export =
        new ProcessBuilder(python, "src/test/scripts/" + script, fresh.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(export.waitFor()).as("the export; see %s", log).isZero();
    Files.move(fresh, models);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "paraphrase-multilingual-MiniLM-L12-v2", // Unigram, not normalized
        "all-mpnet-base-v2", // MPNet's markers, no token types
        "e5-small-v2", // prompts, one of them the default
        "truncated", // truncate_dim, query_length, document_length
        "processing", // processing_kwargs
        "bpe-weighted", // byte-level BPE
        "cased-dense" // cased WordPiece, Dense in the graph
      })
  void givesTheVectorsOfSentenceTransformers(String model)
      throws IOException, InterruptedException {
    export("export_models.py", MODELS);
    Path folder = MODELS.resolve(model);
    Reference reference =
        new ObjectMapper().readValue(folder.resolve("reference.json").toFile(), Reference.class);

    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      List<String> texts = reference.texts();
      FieldEmbedder field = embedder.forNewField();
      List<float[]> plain =
          embedder.embedAll(texts).stream()
              .map(whole -> Arrays.copyOf(whole, field.model().dimension()))
              .toList();

      assertClose(texts, plain, reference.vectors());
      assertClose(texts, field.embedDocuments(texts), reference.documents());
      assertClose(texts, field.embedQueries(texts), reference.queries());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ms-marco", "short-sigmoid"})
  void givesTheScoresOfSentenceTransformers(String model) throws IOException, InterruptedException {
    export("export_reranker.py", RERANKERS);
    Path folder = RERANKERS.resolve(model);
    Scores reference =
        new ObjectMapper().readValue(folder.resolve("reference.json").toFile(), Scores.class);

    try (Reranker reranker = Reranker.open(folder, 1)) {
      List<String> queries = reference.queries();
      assertClose(
          queries,
          queries.stream().map(query -> reranker.score(query, reference.texts())).toList(),
          reference.scores());
    }
  }

  private static void assertClose(List<String> texts, List<float[]> found, List<float[]> expected) {
    assertThat(found).hasSameSizeAs(expected);
    for (int i = 0; i < found.size(); i++) {
      assertThat(found.get(i)).as(texts.get(i)).containsExactly(expected.get(i), within(1e-4f));
    }
  }
}
