package io.vicinal.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Expected components were made by sentence-transformers 5.3 from a folder of these settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ModelFolderTest {
  private static final String EATING = "A man is eating food.";

  private BuiltInFolder folder;

  @BeforeAll
  void create(@TempDir Path directory) throws IOException {
    folder = BuiltInFolder.create(directory.resolve("mini"));
  }

  @BeforeEach
  void reset() throws IOException {
    folder.reset();
  }

  @Test
  void givesTheVectorsOfTheBuiltInModelUnderANameOfItsOwn() {
    List<String> texts =
        List.of(EATING, "", "Zürich 東京 👍🏽 a\0b", "unaffable ".repeat(300), "short");
    try (SentenceEmbedder copy = open();
        MiniLmEmbedder builtIn = MiniLmEmbedder.open()) {
      // Collections keep this name: a release that computes another one refuses them.
      assertThat(copy.model().name()).isEqualTo("mini@f629118785d7");
      assertThat(copy.model().dimension()).isEqualTo(384);
      assertThat(copy.embedAll(texts)).containsExactlyElementsOf(builtIn.embedAll(texts));
      assertThat(copy.embedAll(List.of("東京 👍 \ud83d")))
          .containsExactlyElementsOf(copy.embedAll(List.of("東京 👍 ?")));
    }
  }

  @Test
  void countsAndLogsTextsThatAreLongerThanTheModelReads() {
    // With its two markers, the first has exactly 256 tokens.
    List<String> texts =
        List.of("oak ".repeat(254), "oak ".repeat(255), "oak", "oak ".repeat(253) + "unaffable");
    Logger log = Logger.getLogger(TruncationLog.class.getName());
    List<String> models = List.of(folder.path().toString(), SentenceEmbedder.BUILT_IN);
    for (String model : models.subList(0, Sample.of(1, 2))) {
      List<Integer> truncated = new ArrayList<>();
      List<String> warnings = new ArrayList<>();
      log.setFilter(warning -> warnings.add(warning.getMessage()));
      try (SentenceEmbedder embedder = SentenceEmbedder.open(model, 1)) {
        embedder.embedAll(texts, truncated::add);
      } finally {
        log.setFilter(null);
      }

      assertThat(truncated).containsExactly(1, 3);
      assertThat(warnings).hasSize(2).last().asString().contains("Truncated 2 texts", "256 tokens");
    }
  }

  @Test
  void honoursPoolingLengthPromptAndTheLackOfNormalization() throws IOException {
    folder.modules("Transformer", "Pooling");
    folder.write(
        "1_Pooling/config.json",
        """
        {'pooling_mode_cls_token': true, 'pooling_mode_max_tokens': true,
         'pooling_mode_mean_tokens': true, 'pooling_mode_mean_sqrt_len_tokens': true,
         'pooling_mode_weightedmean_tokens': true, 'pooling_mode_lasttoken': true}\
        """);
    folder.write("sentence_bert_config.json", "{'max_seq_length': 9}");
    folder.write(
        "config_sentence_transformers.json",
        "{'prompts': {'doc': 'passage: '}, 'default_prompt_name': 'doc'}");

    try (SentenceEmbedder embedder = open()) {
      List<float[]> vectors = embedder.embedAll(List.of(EATING, "Rain"));

      assertThat(embedder.model().dimension()).isEqualTo(6 * 384);
      assertThat(firstOfEachMode(vectors.get(0)))
          .containsExactly(
              new float[] {0.06780f, 0.36504f, 0.18649f, 0.55946f, 0.21893f, 0.19373f},
              within(1e-4f));
      assertThat(firstOfEachMode(vectors.get(1)))
          .containsExactly(
              new float[] {0.07558f, 0.52887f, 0.06586f, 0.14726f, 0.00742f, 0.02396f},
              within(1e-4f));
    }
  }

  private static float[] firstOfEachMode(float[] vector) {
    float[] first = new float[6];
    for (int i = 0; i < first.length; i++) {
      first[i] = vector[i * 384];
    }
    return first;
  }

  @Test
  void tellsModelsApartByWhatChangesTheirVectors() throws IOException {
    String name = name();
    folder.write("1_Pooling/config.json", "{'pooling_mode': 'mean'}");
    folder.write("sentence_bert_config.json", "{}");
    folder.write("tokenizer_config.json", "{'model_max_length': 256}");
    assertThat(name()).isEqualTo(name);

    folder.write("1_Pooling/config.json", "{'pooling_mode': ['cls']}");
    assertThat(name()).isNotEqualTo(name);
  }

  /** The graph is by Python's onnx 1.24: an initializer, and a constant in the branch of an If. */
  @Test
  void tellsModelsApartByTheFilesThatTheirGraphNames(@TempDir Path other) throws IOException {
    Files.createDirectory(other.resolve("1_Pooling"));
    BuiltInFolder model = new BuiltInFolder(other);
    model.reset();
    String graph =
        """
        CA463QEKjwEKAWISAXkiAklmKg8KBWFscGhhFQAAwD+gAQEqcgoLdGhlbl9icmFuY2gyYApbEgFj
        IghDb25zdGFudCpMCgV2YWx1ZSpACAIQAUIIY29uc3RhbnRqFAoIbG9jYXRpb24SCGNvbnN0YW50
        agsKBm9mZnNldBIBMGoLCgZsZW5ndGgSAThwAaABBBIBc6ABBRIBZypGCAIQAUILd2VpZ2h0cy5i
        aW5qFwoIbG9jYXRpb24SC3dlaWdodHMuYmluagsKBm9mZnNldBIBMGoLCgZsZW5ndGgSAThwAUIC
        EB0=\
        """;
    Files.write(other.resolve("model.onnx"), Base64.getMimeDecoder().decode(graph));
    model.write("constant", "1");
    model.write("weights.bin", "1");

    for (String weights : List.of("constant", "weights.bin")) {
      String before = ModelFolder.read(other).names().base();
      model.write(weights, "2");
      assertThat(ModelFolder.read(other).names().base()).as(weights).isNotEqualTo(before);
    }
    String name = ModelFolder.read(other).names().base();
    long memory = SentenceEmbedder.estimateMemory(other);
    model.write("model.onnx_data", "unused");
    assertThat(ModelFolder.read(other).names().base()).isEqualTo(name);
    model.write("weights.bin", "2 and more");
    assertThat(SentenceEmbedder.estimateMemory(other)).isGreaterThan(memory);
    Files.delete(other.resolve("weights.bin"));
    assertRefused(other, "weights in 'weights.bin'");
  }

  private SentenceEmbedder open() {
    return SentenceEmbedder.open(folder.path().toString(), 1);
  }

  private String name() {
    return ModelFolder.read(folder.path()).names().base();
  }

  @Test
  void readsACasedTokenizerAsCased() throws IOException {
    Path file = folder.path().resolve("tokenizer.json");
    Files.writeString(
        file, Files.readString(file).replaceFirst("\"lowercase\": *true", "\"lowercase\": false"));

    String lowered = new TextRules("", true, true, 8).prepare("Man man");
    try (Tokenizer cased = NativeTokenizer.open(file, 8)) {
      assertThat(cased.tokens("Man man").ids()).containsExactly(101, 100, 2158, 102);
      assertThat(cased.tokens(lowered).ids()).containsExactly(101, 2158, 2158, 102);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          modules.json | [{'type': 'StaticEmbedding'}] | has [StaticEmbedding]; expected Transformer
          modules.json | [{ | modules.json is no JSON
          1_Pooling/config.json | {'pooling_mode': 'median'} | "median" is not supported
          1_Pooling/config.json | {} | names no mode
          sentence_bert_config.json | {} | expected a max_seq_length
          tokenizer_config.json | {'truncation_side': 'left'} | 'left' is not supported
          config_sentence_transformers.json | {'default_prompt_name': 'x'} | default_prompt_name "x"
          tokenizer.json | {'model': {'type': 'Morse'}} | tokenizer is damaged or not supported
          """)
  void refusesWhatItWouldGetWrong(String file, String json, String problem) throws IOException {
    folder.write(file, json);

    assertRefused(folder.path(), problem);
  }

  @Test
  void refusesAModuleThatTheGraphLacks() throws IOException {
    folder.modules("Transformer", "Pooling", "Dense", "Normalize");

    assertRefused(folder.path(), "modules [Dense] are not supported", "sentence_embedding");
  }

  @Test
  void namesWhatAFolderLacks(@TempDir Path other) throws IOException {
    assertRefused(other.resolve("typo"), "no such folder", SentenceEmbedder.BUILT_IN);
    Files.createDirectory(other.resolve("1_Pooling"));
    for (String file :
        Arrays.asList("modules.json", "tokenizer.json", "model.onnx", "1_Pooling/config.json")) {
      assertRefused(other, "it has no", file);
      if (file.equals("model.onnx")) {
        Files.writeString(other.resolve(file), "version https://git-lfs.github.com/spec/v1");
      } else {
        Files.copy(folder.path().resolve(file), other.resolve(file));
      }
    }
    new BuiltInFolder(other).write("sentence_bert_config.json", "{'max_seq_length': 64}");
    assertRefused(other, "model.onnx is damaged or a Git LFS pointer");
    Files.write(other.resolve("model.onnx"), new byte[0]);
    assertRefused(other, "ONNX Runtime cannot load it");
  }

  @Test
  void keepsASharedModelUntilItsLastShareIsGivenBack() {
    SharedEmbedder first = SharedEmbedder.open(folder.path().toString(), 1);
    SharedEmbedder second = SharedEmbedder.open(folder.path().toString(), 1);
    assertThat(second.model()).isSameAs(first.model());

    first.close();
    first.close();
    assertThat(second.embedAll(List.of(EATING))).hasSize(1);
    second.close();

    assertThatThrownBy(() -> second.embedAll(List.of(EATING))).hasMessageContaining("close()");
  }

  private static void assertRefused(Path path, String... problem) {
    assertThatThrownBy(() -> SentenceEmbedder.open(path.toString(), 1))
        .isInstanceOfSatisfying(
            VicinalException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
        .hasMessageContaining(path.toString())
        .hasMessageContainingAll(problem);
  }
}
