package io.vicinal.embedding.endpoint;

import static io.vicinal.testkit.MockEndpoint.KEY;
import static io.vicinal.testkit.MockEndpoint.vector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointClientTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<Integer> truncated = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private MockEndpoint mock;
  private Path folder;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    mock = MockEndpoint.start();
    folder = directory;
  }

  @AfterEach
  void stop() {
    mock.close();
  }

  @Test
  void sendsBatchesAndOrdersVectorsByTheirIndexes() throws IOException {
    EndpointClient client = client("'max_texts': 2", "'send_dimensions': true");

    assertThat(embed(client)).isEmpty();
    assertThat(embed(client, "a", "\"b\"\n", ""))
        .containsExactly(vector("a"), vector("\"b\"\n"), vector(" "));

    assertThat(mock.requests())
        .hasSize(2)
        .endsWith(
            "{'model':'mock','encoding_format':'base64','dimensions':3,'input':[' ']}"
                .replace('\'', '"'));
  }

  @Test
  void readsNumbersInPlaceOfBase64() throws IOException {
    respondsWith("{'index': 1, 'embedding': [4, 5, 6]}, {'index': 0, 'embedding': [1, 2e0, -0.5]}");

    assertThat(embed(client(), "a", "b"))
        .containsExactly(new float[] {1, 2, -0.5f}, new float[] {4, 5, 6});
    assertThat(mock.requests().get(0)).doesNotContain("dimensions");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'embedding': [1, 0, 0]}, {'index': 1, 'embedding': [0, 1, 0]}
          {'index': 1, 'embedding': [0, 1, 0]}, {'embedding': [1, 0, 0]}
          {'embedding': [1, 0, 0]}, {'embedding': [0, 1, 0]}
          {'index': null, 'embedding': [1, 0, 0]}, {'index': null, 'embedding': [0, 1, 0]}
          """)
  void placesVectorsThatLackAnIndex(String entries) throws IOException {
    respondsWith(entries);

    assertThat(embed(client(), "a", "b"))
        .containsExactly(new float[] {1, 0, 0}, new float[] {0, 1, 0});
  }

  @Test
  void sendsNoMoreTextsThanTheEndpointTakes() throws IOException {
    String[] texts = IntStream.range(0, 100).mapToObj(i -> "text " + i).toArray(String[]::new);
    float[][] vectors = List.of(texts).stream().map(MockEndpoint::vector).toArray(float[][]::new);
    mock.refuses(inputs -> inputs.size() > 32, 413, "{'message': 'batch size too large'}");
    assertThat(embed(client(), texts)).containsExactly(vectors);
    assertThat(mock.inputs()).map(List::size).containsExactly(32, 32, 32, 4);

    mock.refuses(inputs -> inputs.size() > 10, 400, "{'message': 'at most 10 inputs'}");
    assertThat(embed(client(), texts)).containsExactly(vectors);
  }

  @Test
  void findsTheTextsThatAreRefusedAndKeepsTheOtherVectors() throws IOException {
    EndpointClient client = client("'max_texts': 4");
    mock.refusesTextsWith("bad");
    List<String> texts = List.of("a", "bad\none", "b", "c", "d", "too bad");

    TextVectors result =
        TextVectors.of(texts, all -> client.embed(all, "", TIMEOUT, truncated::add));

    assertThat(result.vectors()).containsOnlyKeys("a", "b", "c", "d");
    assertThat(result.vectors().get("c")).isEqualTo(vector("c"));
    assertThat(result.refusals()).containsOnlyKeys("bad\none", "too bad");
    VicinalException error = failure(client, "a", "bad\none");
    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(error).hasMessageContainingAll("7 bytes that begins \"bad\\none\"", "not allowed");
  }

  @Test
  void blamesNoTextForWrongSettingsOrAPassingRefusal() throws IOException {
    EndpointClient client = client();
    mock.thenResponds(400, "{'error': 'the model is loading'}", Map.of());
    assertThat(embed(client, "a")).containsExactly(vector("a"));

    mock.refuses(any -> true, 400, "{'error': 'no such model for %s'}".formatted(KEY));
    VicinalException error = failure(client, "a", "b", "c");

    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
    assertThat(error).hasMessageContainingAll("no such model for [key]", "check 'model'");
  }

  @ParameterizedTest
  @CsvSource({
    "input is too large to process. increase the physical batch size",
    "input (992 tokens) is too large to process. increase the physical batch size"
  })
  void takesALongTextUnderStatus500ForNoOutage(String message) throws IOException {
    mock.refuses(
        inputs -> inputs.stream().anyMatch(input -> input.length() > 512),
        500,
        "{'error': {'code': 500, 'message': '%s', 'type': 'server_error'}}".formatted(message));
    String text = "x".repeat(992);

    VicinalException error = failure(client(), text);

    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(error)
        .hasMessageContainingAll(message, "lower 'max_text_bytes'", "cut at that size");
    assertThat(embed(client("'max_text_bytes': 500"), text))
        .containsExactly(vector("x".repeat(500)));
    assertThat(truncated).containsExactly(0);
  }

  @Test
  void warnsOnceOfALongTextUnlessTheFileSaysHowMuchTheModelReads() throws IOException {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(UnknownLimit.class.getName());
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord record) {
            warnings.add(record.getMessage());
          }
        };
    log.addHandler(handler);
    try {
      EndpointClient client = client();
      embed(client, "x".repeat(256));
      embed(client("'max_text_bytes': 500"), "x".repeat(400));
      assertThat(warnings).isEmpty();

      embed(client, "€".repeat(100));
      embed(client, "x".repeat(400));
    } finally {
      log.removeHandler(handler);
    }

    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("Ollama", "Set 'max_text_bytes'", "cut at that size");
  }

  @Test
  void passesPausesOnUntilTheyHaveLastedTenMinutesWithoutASuccess() throws IOException {
    EndpointClient client = client();
    for (int minute = 0; minute <= 10; minute++) {
      assertThat(pauseAfter429(client)).contains(Duration.ofMinutes(1));
      now = now.plusSeconds(60);
    }
    assertThat(pauseAfter429(client)).isEmpty();

    now = now.plusSeconds(60);
    embed(client, "a");
    assertThat(pauseAfter429(client)).contains(Duration.ofMinutes(1));
    now = now.plusSeconds(45);
    assertThat(RateLimitedException.retryAfter(failure(client, "a")))
        .contains(Duration.ofSeconds(15));
  }

  @Test
  void endsThePausesOfACallThatNeverFitsTheQuota() throws IOException {
    EndpointClient client = client("'max_texts': 1");
    List<Optional<Duration>> pauses = new ArrayList<>();
    for (int minute = 0; minute <= 11; minute++) {
      mock.thenEmbeds().thenResponds(429, "{}", Map.of("Retry-After", "60"));
      pauses.add(RateLimitedException.retryAfter(failure(client, "a", "b")));
      now = now.plusSeconds(60);
    }

    assertThat(pauses).startsWith(Optional.of(Duration.ofMinutes(1))).endsWith(Optional.empty());
  }

  private Optional<Duration> pauseAfter429(EndpointClient client) {
    mock.thenResponds(429, "{}", Map.of("Retry-After", "60"));
    VicinalException error = failure(client, "a");
    assertThat(error.code()).isEqualTo(ErrorCode.OVERLOADED);
    return RateLimitedException.retryAfter(error);
  }

  @Test
  void cutsTextsBetweenCharactersAndKeepsARequestWithinItsTokens() throws IOException {
    String[] texts = Collections.nCopies(40, "€".repeat(2667)).toArray(String[]::new);
    texts[0] = "x".repeat(8000);
    EndpointClient client = client("'max_texts': 128");
    mock.thenEmbeds().thenHangsUp();
    assertThat(failure(client, texts).code()).isEqualTo(ErrorCode.UNAVAILABLE);

    assertThat(embed(client, texts)).hasSize(40).endsWith(vector("€".repeat(2666)));

    assertThat(mock.inputs()).map(List::size).containsExactly(37, 3, 37, 3);
    assertThat(truncated).hasSize(39).doesNotContain(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ""                                            | has 1 vectors; expected 2. If the
          , {'index': 0, 'embedding': [1, 2, 3]}        | the index 0; expected each index
          , {'index': 2, 'embedding': [1, 2, 3]}        | the index 2; expected each index
          , {'index': '1', 'embedding': [1, 2, 3]}      | expected each index
          , {'index': 1}                                | no 'embedding' at index 1
          , {'index': 1, 'embedding': [1, 2]}           | dimension 2; expected 3. Correct
          , {'index': 1, 'embedding': [1, NaN, 3]}      | NaN as component 1 at index 1
          , {'index': 1, 'embedding': [1, 2, null]}     | NaN as component 2
          , {'index': 1, 'embedding': [1e39, 2, 3]}     | Infinity as component 0
          , {'index': 1, 'embedding': [0, 0, 0]}        | only zeros at index 1
          , {'index': 1, 'embedding': 'AACAfwAAAAAAAAAA'} | Infinity as component 0
          , {'index': 1, 'embedding': 'AAAA'}           | 3 bytes at index 1
          , {'index': 1, 'embedding': '<p>'}            | expected base64
          <html>                                        | no list 'data'
          """)
  void refusesAWrongResponse(String rest, String problem) throws IOException {
    respondsWith("{'index': 0, 'embedding': [1, 2, 3]}" + rest);

    VicinalException error = failure(client(), "a", "b");

    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
    assertThat(error).hasMessageContainingAll("model 'mock' at " + mock.url(), problem);
  }

  @Test
  void stopsReadingAResponseThatIsFarTooLong() throws IOException {
    mock.thenResponds(200, " ".repeat(2 << 20), Map.of());

    assertThat(failure(client(), "a")).hasMessageContaining("has over 1048960 bytes");
  }

  @ParameterizedTest
  @CsvSource({
    "307, INVALID_CONFIGURATION, redirects (307). Set 'url'",
    "404, INVALID_CONFIGURATION, no [key] [key] here\". Check",
    "404, INVALID_CONFIGURATION, Check 'url' and 'model'",
    "401, UNAVAILABLE, refuses the key (401)",
    "403, UNAVAILABLE, project may use this model",
    "403, UNAVAILABLE, firewall",
    "500, UNAVAILABLE, Try again later",
    "408, UNAVAILABLE, Try again later",
    "429, OVERLOADED, Try again later",
    "503, UNAVAILABLE, no [key] [key] here"
  })
  void explainsAStatusWithoutTheKeyAndFollowsNoRedirect(int status, ErrorCode code, String problem)
      throws IOException {
    String echo = "no (%s) %s... here".formatted(KEY.replace("-", "%2D"), KEY.substring(0, 9));
    mock.thenResponds(
        status,
        "{'error': {'message': '%s'}}".formatted(echo),
        Map.of("Location", mock.url() + "/embeddings"));

    VicinalException error = failure(client(), "a");

    assertThat(error.code()).isEqualTo(code);
    assertThat(error).hasMessageContaining(problem).hasMessageNotContaining("0a1b").hasNoCause();
    assertThat(mock.requests()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Retry-After    | 7                             | 7000
          Retry-After    | 0.25                          | 250
          retry-after-ms | 1500                          | 1500
          Retry-After    | Thu, 01 Jan 2026 00:00:30 GMT | 30000
          Retry-After    | 99999999999999999999999       | 120000
          Retry-After    | Wed, 31 Dec 2025 00:00:00 GMT | 0
          Retry-After    | Sat, 31 Feb 2026 99:00:00 GMT | 0
          Retry-After    | soon                          | 0
          """)
  void sendsNothingUntilRetryAfterIsOver(String header, String value, long millis)
      throws IOException {
    EndpointClient client = client();
    mock.thenResponds(429, "{}", Map.of(header, value));
    assertThat(failure(client, "a").code()).isEqualTo(ErrorCode.OVERLOADED);

    if (millis > 0) {
      now = now.plusMillis(millis - 1);
      VicinalException early = failure(client, "a");
      assertThat(early.code()).isEqualTo(ErrorCode.OVERLOADED);
      now = now.plusMillis(1);
      assertThat(early).hasMessageContaining("no request until " + now);
    }

    assertThat(embed(client, "a")).containsExactly(vector("a"));
    assertThat(mock.requests()).hasSize(2);
  }

  @Test
  void takesANewKeyWithoutARestart() throws IOException {
    EndpointClient client = client();
    for (String wrong : List.of("expired-secret", "", "secret\nand more")) {
      Files.writeString(folder.resolve("key"), wrong);
      VicinalException error = failure(client, "a");
      assertThat(error.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(error).hasMessageContaining("key_file").hasMessageNotContaining("secret");
    }

    Files.writeString(folder.resolve("key"), KEY);

    assertThat(embed(client, "a")).hasSize(1);
  }

  @Test
  void givesUpOnABodyThatNeverComes() throws IOException {
    EndpointClient client = client();
    mock.thenStalls();

    VicinalException error =
        catchThrowableOfType(
            VicinalException.class,
            () -> client.embed(List.of("a"), "", Duration.ofMillis(200), truncated::add));

    assertThat(error.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(error).hasMessageContaining("no response within 200 ms");
  }

  private EndpointClient client(String... settings) throws IOException {
    InstantSource clock = () -> now;
    return new EndpointClient(
        EndpointFile.read(mock.folder(folder, settings)), clock.withZone(ZoneOffset.UTC));
  }

  private void respondsWith(String entries) {
    mock.thenResponds(200, "{'data': [" + entries + "]}", Map.of());
  }

  private List<float[]> embed(EndpointClient client, String... texts) {
    return client.embed(List.of(texts), "", TIMEOUT, truncated::add);
  }

  private VicinalException failure(EndpointClient client, String... texts) {
    return catchThrowableOfType(VicinalException.class, () -> embed(client, texts));
  }

  @Test
  void theTextsThatARetryingCallerSendsFitOneRequestAtAnyLength() {
    Duration timeout = Duration.ofSeconds(1);
    Endpoint.Limits limits = new Endpoint.Limits(128, OptionalInt.of(8000), timeout, timeout);
    List<String> texts = Collections.nCopies(limits.textsOfAnyLength(), "x".repeat(9000));

    assertThat(Inputs.ofRequests(texts, "", limits, cut -> {}))
        .extracting(List::size)
        .containsExactly(37);
  }
}
