package io.vicinal.embedding.endpoint;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads the file that makes a folder stand for a model behind an endpoint. Its errors quote no
 * string of the file, since a user may have put the key there.
 */
public final class EndpointFile {
  /** Its name in the folder. */
  public static final String NAME = "endpoint.json";

  static final String URL = "url";
  static final String MODEL = "model";
  static final String API = "api";
  static final String DIMENSION = "dimension";
  static final String SEND_DIMENSIONS = "send_dimensions";
  static final String KEY_FILE = "key_file";
  static final String KEY_VARIABLE = "key_variable";
  static final String DOCUMENT_PROMPT = "document_prompt";
  static final String QUERY_PROMPT = "query_prompt";
  static final String MAX_TEXTS = "max_texts";
  static final String MAX_TEXT_BYTES = "max_text_bytes";
  static final String TIMEOUT = "timeout_ms";
  static final String QUERY_TIMEOUT = "query_timeout_ms";

  static final List<String> SETTINGS =
      List.of(
          URL,
          MODEL,
          DIMENSION,
          SEND_DIMENSIONS,
          KEY_FILE,
          KEY_VARIABLE,
          DOCUMENT_PROMPT,
          QUERY_PROMPT,
          MAX_TEXTS,
          MAX_TEXT_BYTES,
          TIMEOUT,
          QUERY_TIMEOUT);

  static final List<String> RERANK_SETTINGS =
      List.of(URL, MODEL, API, KEY_FILE, KEY_VARIABLE, MAX_TEXTS, MAX_TEXT_BYTES, TIMEOUT);

  /** As many as Text Embeddings Inference takes by default. */
  private static final int DEFAULT_TEXTS = 32;

  private static final int LONGEST_TIMEOUT_MILLIS = 600_000;
  private static final int LEAST_TEXT_BYTES = 64;
  private static final int HIGHEST_PORT = 65_535;

  private final Path file;
  private final JsonNode settings;

  private EndpointFile(Path file, JsonNode settings) {
    this.file = file;
    this.settings = settings;
  }

  /** Whether a folder stands for an endpoint. */
  public static boolean isIn(Path folder) {
    return Files.exists(folder.resolve(NAME));
  }

  /**
   * Reads the file of a folder, and checks that its key is there. Sends no request.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static Endpoint read(Path folder) {
    return parse(folder, SETTINGS).endpoint();
  }

  /** As {@link #read}, for a model that reranks. */
  public static RerankEndpoint readReranker(Path folder) {
    return parse(folder, RERANK_SETTINGS).rerankEndpoint();
  }

  private static EndpointFile parse(Path folder, List<String> known) {
    Path file = folder.resolve(NAME);
    ObjectMapper json = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    try {
      JsonNode settings = json.readTree(file.toFile());
      for (Map.Entry<String, JsonNode> setting : settings.properties()) {
        if (!known.contains(setting.getKey())) {
          throw refused(
              file, "'%s' is unknown; expected one of %s".formatted(setting.getKey(), known));
        }
      }
      return new EndpointFile(file, settings);
    } catch (JsonProcessingException e) {
      JsonLocation place = e.getLocation();
      throw refused(
          file,
          "it is malformed%s; expected a JSON object that has each setting once"
              .formatted(place == null ? "" : " in line " + place.getLineNr()));
    } catch (IOException e) {
      throw refused(file, String.valueOf(e.getMessage()));
    }
  }

  private Endpoint endpoint() {
    Endpoint endpoint =
        new Endpoint(
            url("/embeddings", "https://api.openai.com/v1"),
            key(),
            model(),
            number(DIMENSION, 1, VectorField.MAX_DIMENSION)
                .orElseThrow(() -> missing(DIMENSION, "that of the model's vectors")),
            flag(SEND_DIMENSIONS),
            new Endpoint.Prompts(text(DOCUMENT_PROMPT).orElse(""), text(QUERY_PROMPT).orElse("")),
            limits(30_000));
    requireReadable(endpoint.key());
    return endpoint;
  }

  private RerankEndpoint rerankEndpoint() {
    RerankEndpoint.Api api =
        switch (text(API).orElse("cohere")) {
          case "cohere" -> RerankEndpoint.Api.COHERE;
          case "tei" -> RerankEndpoint.Api.TEI;
          default -> throw refused(file, "'%s' is unknown; expected cohere or tei".formatted(API));
        };
    RerankEndpoint endpoint =
        new RerankEndpoint(
            url("/rerank", "https://api.cohere.com/v2"), key(), model(), api, limits(10_000));
    requireReadable(endpoint.key());
    return endpoint;
  }

  private void requireReadable(KeySource key) {
    try {
      EndpointKey unused = key.read();
    } catch (IOException e) {
      throw refused(file, String.valueOf(e.getMessage()));
    }
  }

  private String model() {
    return text(MODEL)
        .filter(model -> !model.isBlank())
        .orElseThrow(() -> missing(MODEL, "the endpoint's name of the model"));
  }

  /** Errors name the address, so it must have no part in which credentials are usually put. */
  private URI url(String route, String example) {
    String expected = "an http or https address without user or query, such as " + example;
    String base = text(URL).orElseThrow(() -> missing(URL, expected));
    URI url;
    try {
      url = new URI(base.replaceFirst("(" + route + ")?/*$", "") + route);
    } catch (URISyntaxException e) {
      throw refused(
          file, "'%s' is malformed (%s); expected %s".formatted(URL, e.getReason(), expected));
    }
    if (!("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
        || url.getHost() == null
        || url.getPort() > HIGHEST_PORT
        || url.getRawUserInfo() != null
        || url.getRawQuery() != null
        || url.getRawFragment() != null) {
      throw refused(file, "'%s' is of another form; expected %s".formatted(URL, expected));
    }
    return url;
  }

  private KeySource key() {
    if (settings.has(KEY_FILE) && settings.has(KEY_VARIABLE)) {
      throw refused(file, "it has '%s' and '%s'; expected one".formatted(KEY_FILE, KEY_VARIABLE));
    }
    try {
      return text(KEY_FILE)
          .map(path -> KeySource.file(file.resolveSibling(path)))
          .or(() -> text(KEY_VARIABLE).map(KeySource::variable))
          .orElse(KeySource.NONE);
    } catch (InvalidPathException e) {
      throw refused(
          file, "'%s' is malformed (%s); expected a path".formatted(KEY_FILE, e.getReason()));
    }
  }

  private Endpoint.Limits limits(int defaultTimeoutMillis) {
    return new Endpoint.Limits(
        number(MAX_TEXTS, 1, Inputs.MOST_TEXTS).orElse(DEFAULT_TEXTS),
        number(MAX_TEXT_BYTES, LEAST_TEXT_BYTES, Inputs.MOST_TOKENS)
            .map(OptionalInt::of)
            .orElse(OptionalInt.empty()),
        Duration.ofMillis(number(TIMEOUT, 1, LONGEST_TIMEOUT_MILLIS).orElse(defaultTimeoutMillis)),
        Duration.ofMillis(number(QUERY_TIMEOUT, 1, LONGEST_TIMEOUT_MILLIS).orElse(5_000)));
  }

  private Optional<String> text(String setting) {
    JsonNode value = settings.path(setting);
    if (!value.isMissingNode() && !value.isTextual()) {
      throw wrong(setting, "a string");
    }
    return Optional.ofNullable(value.textValue());
  }

  private Optional<Integer> number(String setting, int least, int most) {
    JsonNode value = settings.path(setting);
    if (value.isMissingNode()) {
      return Optional.empty();
    }
    if (!value.isInt() || value.intValue() < least || value.intValue() > most) {
      throw wrong(setting, "a whole number of %d to %d".formatted(least, most));
    }
    return Optional.of(value.intValue());
  }

  private boolean flag(String setting) {
    JsonNode value = settings.path(setting);
    if (!value.isMissingNode() && !value.isBoolean()) {
      throw wrong(setting, "true or false");
    }
    return value.booleanValue();
  }

  private VicinalException wrong(String setting, String expected) {
    JsonNode value = settings.path(setting);
    Object found = value.isNumber() ? value : "of type " + value.getNodeType();
    return refused(file, "'%s' is %s; expected %s".formatted(setting, found, expected));
  }

  private VicinalException missing(String setting, String expected) {
    return refused(file, "'%s' is missing; expected %s".formatted(setting, expected));
  }

  private static VicinalException refused(Path file, String problem) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION, "Cannot use " + file + ": " + problem);
  }
}
