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
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  /**
   * Reads the file of a folder, and checks that its key is there. Sends no request.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static Endpoint read(Path folder) {
    Path file = folder.resolve(NAME);
    ObjectMapper json = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    try {
      return new EndpointFile(file, json.readTree(file.toFile())).endpoint();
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

  private Endpoint endpoint() throws IOException {
    settings.fieldNames().forEachRemaining(this::requireKnown);
    Endpoint endpoint =
        new Endpoint(
            url(),
            key(),
            text(MODEL)
                .filter(model -> !model.isBlank())
                .orElseThrow(() -> missing(MODEL, "the endpoint's name of the model")),
            number(DIMENSION, 1, VectorField.MAX_DIMENSION)
                .orElseThrow(() -> missing(DIMENSION, "that of the model's vectors")),
            flag(SEND_DIMENSIONS),
            new Endpoint.Prompts(text(DOCUMENT_PROMPT).orElse(""), text(QUERY_PROMPT).orElse("")),
            limits());
    EndpointKey unused = endpoint.key().read();
    return endpoint;
  }

  private void requireKnown(String setting) {
    if (!SETTINGS.contains(setting)) {
      throw refused(file, "'%s' is unknown; expected one of %s".formatted(setting, SETTINGS));
    }
  }

  /** Errors name the address, so it must have no part in which credentials are usually put. */
  private URI url() {
    String expected =
        "an http or https address without user or query, such as https://api.openai.com/v1";
    String base = text(URL).orElseThrow(() -> missing(URL, expected));
    URI url;
    try {
      url = new URI(base.replaceFirst("(/embeddings)?/*$", "") + "/embeddings");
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

  private Endpoint.Limits limits() {
    return new Endpoint.Limits(
        number(MAX_TEXTS, 1, Inputs.MOST_TEXTS).orElse(DEFAULT_TEXTS),
        number(MAX_TEXT_BYTES, LEAST_TEXT_BYTES, Inputs.MOST_TOKENS)
            .map(OptionalInt::of)
            .orElse(OptionalInt.empty()),
        Duration.ofMillis(number(TIMEOUT, 1, LONGEST_TIMEOUT_MILLIS).orElse(30_000)),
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
