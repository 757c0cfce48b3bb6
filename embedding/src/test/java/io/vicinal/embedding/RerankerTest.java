package io.vicinal.embedding;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link PublishedModelsTest} compares real cross-encoders with sentence-transformers. */
class RerankerTest {

  private static final String IDENTITY = "'torch.nn.modules.linear.Identity'";

  // Ids of BERT's vocabulary.
  private static final int CLS = 101;
  private static final int SEP = 102;
  private static final int A = 1037;
  private static final int MAN = 2158;

  private final Path folder;

  RerankerTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private BuiltInFolder crossEncoder() throws IOException {
    Files.createDirectories(folder.resolve("1_Pooling"));
    BuiltInFolder model = new BuiltInFolder(folder);
    model.reset();
    model.modules("Transformer");
    model.write("sentence_bert_config.json", "{'max_seq_length': 8}");
    model.write("config.json", "{}");
    Files.write(folder.resolve("model.onnx"), SummingGraph.bytes());
    return model;
  }

  private float[] score(String query, String... texts) {
    try (Reranker reranker = Reranker.open(folder, 1)) {
      return reranker.score(query, List.of(texts));
    }
  }

  @Test
  void givesTheGraphEachPairWithItsTypesAndCutsTheLongerText() throws IOException {
    BuiltInFolder model = crossEncoder();
    assertThat(score("a", "man")).as("the sigmoid by default").containsExactly(1);

    model.write("config.json", "{'sbert_ce_default_activation_function': " + IDENTITY + "}");
    int query = CLS + A + SEP;
    assertThat(score("a", "man ".repeat(20), "", "a man"))
        .containsExactly(query + 2 * (4 * MAN + SEP), query + 2 * SEP, query + 2 * (A + MAN + SEP));
    assertThat(score("a")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "config.json | {'sentence_transformers': {'activation_fn': 'torch.nn.Tanh'}} | Tanh",
        "config_sentence_transformers.json | {'default_prompt_name': 'q'} | default prompt",
        "modules.json | [{'type': 'Transformer'}, {'type': 'Pooling'}] | expected a cross-encoder",
        "model.onnx | {} | cannot load it"
      })
  void refusesAFolderWhoseScoresWouldBeOthers(String file, String json, String words)
      throws IOException {
    crossEncoder().write(file, json);

    assertRefused(ErrorCode.INVALID_CONFIGURATION, () -> score("a", "man"), words);
  }

  @Test
  void sendsAnEndpointItsTextsWithinItsLimits() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      endpoint.rerankerFolder(folder, "'max_texts': 2", "'max_text_bytes': 64");

      assertThat(score("four", "é".repeat(40), "", "five5")).containsExactly(-18, 7, 9);
      assertThat(endpoint.inputs()).containsExactly(List.of("é".repeat(32), " "), List.of("five5"));
      assertThat(Reranker.estimateMemory(folder)).isZero();
    }
  }

  @Test
  void speaksToTextEmbeddingsInference() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      endpoint.rerankerFolder(folder, "'api': 'tei'");
      endpoint.thenResponds(
          200, "[{'index': 1, 'score': 0.5}, {'index': 0, 'score': 0}]", Map.of());

      assertThat(score("q", "a", "b")).containsExactly(0, 0.5f);
      assertThat(endpoint.requests())
          .containsExactly("{'query':'q','truncate':true,'texts':['a','b']}".replace('\'', '"'));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "200 | <html> | INVALID_CONFIGURATION | no list of results",
        "200 | {'results': []} | INVALID_CONFIGURATION | 0 results; expected 1",
        "200 | {'results': [{'index': 1}]} | INVALID_CONFIGURATION | each 'index' of 0 to 0",
        "200 | {'results':[{'index':0,'relevance_score':NaN}]} | INVALID_CONFIGURATION | finite",
        "422 | {'error': 'missing field texts'} | INVALID_CONFIGURATION | Check 'api'",
        "503 | {'error': 'loading'} | UNAVAILABLE | loading",
        "429 | {} | OVERLOADED | Try again later"
      })
  void failsWhenAnEndpointDoesNotScoreEachText(
      int status, String body, ErrorCode code, String words) throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      endpoint.thenResponds(status, body, Map.of()).rerankerFolder(folder);

      assertRefused(code, () -> score("q", "a"), "Cannot rerank with model 'mock'", words);
    }
  }
}
