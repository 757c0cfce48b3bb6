package io.vicinal.embedding;

import static io.vicinal.testkit.BuiltInFolder.schema;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.ErrorCode;
import io.vicinal.testkit.BuiltInFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares with components that sentence-transformers 6.3 gives for the same settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FieldEmbedderTest {
  private static final List<String> EATING = List.of("A man is eating food.");
  private static final float[] PLAIN = {0.03324f, 0.00441f, -0.00628f};
  private static final float[] DOCUMENT = {0.03072f, 0.05078f, 0.00601f};
  private static final float[] QUERY = {0.05740f, 0.01930f, -0.00470f};
  private static final String PROMPTS = "'prompts': {'query': 'query: ', 'document': 'passage: '}";

  /** What release 0.2.0 stores for the folder, with or without the settings of these tests. */
  private static final String STORED = "mini@f629118785d7";

  private final Logger log = Logger.getLogger(ModelVariants.class.getName());
  private final List<String> warnings = new ArrayList<>();
  private BuiltInFolder folder;

  @BeforeAll
  void create(@TempDir Path directory) throws IOException {
    folder = BuiltInFolder.create(directory.resolve("mini"));
  }

  @BeforeEach
  void listen() {
    log.setFilter(warning -> warnings.add(warning.getMessage()));
  }

  @AfterEach
  void reset() throws IOException {
    log.setFilter(null);
    warnings.clear();
    folder.reset();
  }

  @Test
  void promptsDocumentsOfANewFieldAndKeepsThoseOfAStoredFingerprint() throws IOException {
    try (SentenceEmbedder embedder = open(PROMPTS, "")) {
      FieldEmbedder fresh = embedder.forField(schema(384), "v");
      assertStarts(fresh.embedDocuments(EATING), DOCUMENT);
      assertStarts(fresh.embedQueries(EATING), QUERY);
      // Collections keep this name too.
      assertThat(embedder.forField(schema(384, "moved@a859f33462e5"), "v")).isSameAs(fresh);
      assertThat(warnings).isEmpty();

      FieldEmbedder stored = embedder.forField(schema(384, STORED), "v");
      assertStarts(stored.embedDocuments(EATING), PLAIN);
      assertStarts(stored.embedQueries(EATING), QUERY);
      assertThat(embedder.forField(schema(384, STORED), "v")).isSameAs(stored);
      assertThat(warnings).singleElement().asString().contains("document prompt", "field 'v'");

      assertThat(embedder.model().name()).isEqualTo(STORED);
      assertStarts(embedder.embedAll(EATING), PLAIN);
      assertThat(warnings).hasSize(2);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'query': 'q', 'document': '', 'passage': 'p' | null | p | q | false
          'corpus': 'c', 'document': 'd', 'query': null | null | d | `` | false
          'query': 'q' | null | `` | q | true
          'query': 'q' | 'query' | `` | q | false
          'query': 'q', 'passage': 'p' | 'passage' | p | q | true
          'sts': 's', 'query': '', 'document': '' | 'sts' | s | s | true
          """)
  void changesTheFingerprintOnlyWithTheDocumentPrompt(
      String prompts, String byDefault, String document, String query, boolean same)
      throws IOException {
    configure("'prompts': {%s}, 'default_prompt_name': %s".formatted(prompts, byDefault), "");

    ModelParts parts = ModelFolder.read(folder.path());

    assertThat(parts.encoding().document().prompt()).isEqualTo(document);
    assertThat(parts.encoding().query().prompt()).isEqualTo(query);
    assertThat(parts.names().full().equals(parts.names().base())).isEqualTo(same);
  }

  @Test
  void leavesOutPromptsThatThePoolingWouldHaveToSkip() throws IOException {
    configure(PROMPTS, "");
    folder.write("1_Pooling/config.json", "{'pooling_mode': 'mean', 'include_prompt': false}");

    assertThat(ModelFolder.read(folder.path()).encoding().rules())
        .extracting(TextRules::prompt)
        .containsOnly("");
  }

  @Test
  void honoursTheDimensionAndTheLengthOfEachKindOfText() throws IOException {
    try (SentenceEmbedder embedder =
        open(PROMPTS + ", 'truncate_dim': 64", ", 'query_length': 8, 'document_length': 9")) {
      FieldEmbedder fresh = embedder.forField(schema(64), "v");

      assertThat(fresh.embedDocuments(EATING).get(0)).hasSize(64);
      assertStarts(fresh.embedDocuments(EATING), 0.03107f, 0.05876f, 0.01417f);
      assertStarts(fresh.embedQueries(EATING), 0.06205f, 0.03330f, -0.01119f);
      assertThat(embedder.forField(schema(384), "v").model().name()).isEqualTo(STORED);
      assertThat(embedder.forField(schema(384, STORED), "v").embedQueries(EATING).get(0))
          .hasSize(384);
    }
  }

  @Test
  @Tag("slow") // honoursTheDimensionAndTheLengthOfEachKindOfText also sets the lengths.
  void prefersTheLengthOfProcessingKwargs() throws IOException {
    String arguments = "'processing_kwargs': {'text': {'max_length': 9, 'padding': true}}";
    try (SentenceEmbedder embedder = open(PROMPTS, ", 'document_length': 12, " + arguments)) {
      assertStarts(embedder.forNewField().embedDocuments(EATING), 0.03107f, 0.05876f, 0.01417f);
      assertStarts(embedder.forNewField().embedQueries(EATING), 0.06369f, 0.02140f, 0.00010f);
    }
  }

  @Test
  void keepsWhitespaceIfTheReleaseThatSavedTheModelDoes() throws IOException {
    String savedBy = "'__version__': {'sentence_transformers': '%s'}";
    configure(savedBy.formatted("5.4.0"), "");
    assertThat(ModelFolder.read(folder.path()).names().full()).isEqualTo(STORED);

    // Like byte-level BPE, this pre-tokenizer keeps spaces. PublishedModelsTest has a real one.
    Path file = folder.path().resolve("tokenizer.json");
    Files.writeString(file, Files.readString(file).replace("BertPreTokenizer", "Punctuation"));
    configure(savedBy.formatted("5.3.1"), "");
    assertThat(ModelFolder.read(folder.path()).encoding().rules()).allMatch(TextRules::strip);

    try (SentenceEmbedder embedder = open(savedBy.formatted("5.4.0"), "")) {
      float[] oak = embedder.embedAll(List.of("oak")).get(0);
      List<String> padded = List.of(" oak\n");
      FieldEmbedder stored = embedder.forField(schema(384, embedder.model().name()), "v");

      assertThat(stored.embedDocuments(padded)).containsExactly(oak);
      assertThat(embedder.forNewField().embedDocuments(padded).get(0))
          .isNotEqualTo(oak)
          .isEqualTo(embedder.embedAll(padded).get(0));
    }
  }

  @Test
  void acceptsTokenizerArgumentsThatChangeNoToken() throws IOException {
    configure(
        "",
        """
        , 'processing_kwargs': {'text':
        {'padding_side': 'left', 'return_attention_mask': true, 'verbose': false}}\
        """);

    assertThat(ModelFolder.read(folder.path()).encoding().unsupported()).isEmpty();
  }

  @Test
  void refusesUnsupportedSettingsUntilTheFieldNamesTheModel() throws IOException {
    String settings =
        """
        , 'modality_config': {'text': {}, 'message': {}}, 'document_length': 0,
        'processing_kwargs': {'common': {'add_special_tokens': false}}\
        """;
    String[] named = {"chat template", "document_length 0", "add_special_tokens false", STORED};
    try (SentenceEmbedder embedder = open("", settings)) {
      assertRefused(
          ErrorCode.INVALID_CONFIGURATION, () -> embedder.forField(schema(384), "v"), named);
      assertRefused(
          ErrorCode.INVALID_CONFIGURATION,
          () -> embedder.forField(schema(384), "v"),
          "'embedding.v.model'");
      assertRefused(
          ErrorCode.INVALID_CONFIGURATION,
          () -> embedder.forField(schema(384, "other"), "v"),
          "holds vectors of model 'other'");

      assertStarts(embedder.forField(schema(384, STORED), "v").embedDocuments(EATING), PLAIN);
      assertThat(warnings).singleElement().asString().contains(named);
    }
  }

  private void configure(String model, String transformer) throws IOException {
    folder.write("config_sentence_transformers.json", "{" + model + "}");
    folder.write("sentence_bert_config.json", "{'max_seq_length': 256" + transformer + "}");
  }

  private SentenceEmbedder open(String model, String transformer) throws IOException {
    configure(model, transformer);
    return SentenceEmbedder.open(folder.path().toString(), 1);
  }

  private static void assertStarts(List<float[]> vectors, float... expected) {
    assertThat(Arrays.copyOf(vectors.get(0), expected.length))
        .containsExactly(expected, within(2e-5f));
  }
}
