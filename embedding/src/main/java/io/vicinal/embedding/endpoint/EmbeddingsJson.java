package io.vicinal.embedding.endpoint;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Writes the requests of the embeddings API, and reads and checks its responses. */
final class EmbeddingsJson {
  /** Servers in Python write NaN, which deserves a better error than a parser's. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  private static final String CHECK_URL =
      ". Check '%s' in %s".formatted(EndpointFile.URL, EndpointFile.NAME);

  private final Endpoint endpoint;

  EmbeddingsJson(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  /** Asks for base64, as OpenAI's client does. A server may send numbers all the same. */
  String request(List<String> inputs) {
    ObjectNode request = JSON.createObjectNode();
    request.put("model", endpoint.model()).put("encoding_format", "base64");
    if (endpoint.sendsDimensions()) {
      request.put("dimensions", endpoint.dimension());
    }
    inputs.forEach(request.putArray("input")::add);
    return request.toString();
  }

  /** A bound on a response, with room for indented numbers and for a wrong dimension. */
  long mostBytes(int inputs) {
    return (1 << 20) + 128L * endpoint.dimension() * inputs;
  }

  /** The vectors in the order of the inputs, which need not be that of the response. */
  List<float[]> vectors(byte[] response, int inputs) {
    if (response.length > mostBytes(inputs)) {
      throw wrong(
          "has over %d bytes; expected %d vectors of dimension %d"
                  .formatted(mostBytes(inputs), inputs, endpoint.dimension())
              + CHECK_URL);
    }
    JsonNode data = parse(response).path("data");
    if (!data.isArray()) {
      throw wrong("has no list 'data'; expected the JSON of OpenAI's embeddings API" + CHECK_URL);
    }
    if (data.size() != inputs) {
      throw wrong(
          "has %d vectors; expected %d. If the endpoint takes fewer texts, lower '%s' in %s"
              .formatted(data.size(), inputs, EndpointFile.MAX_TEXTS, EndpointFile.NAME));
    }
    float[][] vectors = new float[inputs][];
    for (int position = 0; position < inputs; position++) {
      JsonNode entry = data.get(position);
      int index = index(data, position);
      if (index < 0 || index >= inputs || vectors[index] != null) {
        throw wrong(
            "has a vector with the index %s; expected each index of 0 to %d once"
                    .formatted(
                        entry.path("index").isNumber() ? entry.get("index") : index, inputs - 1)
                + CHECK_URL);
      }
      vectors[index] = checked(vector(entry.path("embedding"), index), index);
    }
    return Arrays.asList(vectors);
  }

  /**
   * Some servers leave out every index, and Gemini leaves out an index of 0. So an entry without
   * one belongs to the input at its position, or to the first if another entry names that position.
   */
  private static int index(JsonNode data, int position) {
    JsonNode given = data.get(position).path("index");
    if (!given.isMissingNode() && !given.isNull()) {
      return given.isInt() ? given.intValue() : -1;
    }
    for (JsonNode other : data) {
      if (other.path("index").isInt() && other.get("index").intValue() == position) {
        return 0;
      }
    }
    return position;
  }

  /** What the body of an error says, in the shapes that servers use. It may have the key. */
  static String errorMessage(byte[] response) {
    JsonNode error = parse(response);
    return Stream.of("/error/message", "/error", "/message", "/detail")
        .map(pointer -> error.at(pointer).textValue())
        .filter(Objects::nonNull)
        .findFirst()
        .orElseGet(() -> new String(response, StandardCharsets.UTF_8));
  }

  /** A body that is not JSON, such as the page of a proxy, has none of the fields. */
  static JsonNode parse(byte[] response) {
    try {
      return JSON.readTree(response);
    } catch (IOException notJson) {
      return JSON.missingNode();
    }
  }

  private float[] vector(JsonNode embedding, int index) {
    if (embedding.isTextual()) {
      return decode(embedding.textValue(), index);
    }
    if (!embedding.isArray()) {
      throw wrong(
          "has no 'embedding' at index %d; expected numbers or base64".formatted(index)
              + CHECK_URL);
    }
    float[] vector = new float[embedding.size()];
    for (int i = 0; i < vector.length; i++) {
      // Other servers write null for NaN.
      vector[i] = embedding.get(i).isNumber() ? embedding.get(i).floatValue() : Float.NaN;
    }
    return vector;
  }

  private float[] decode(String base64, int index) {
    ByteBuffer bytes;
    try {
      bytes = ByteBuffer.wrap(Base64.getDecoder().decode(base64)).order(ByteOrder.LITTLE_ENDIAN);
    } catch (IllegalArgumentException e) {
      throw wrong("has a string at index %d; expected base64".formatted(index) + CHECK_URL);
    }
    if (bytes.remaining() % Float.BYTES != 0) {
      throw wrong(
          "has %d bytes at index %d; expected floats of 4 bytes".formatted(bytes.remaining(), index)
              + CHECK_URL);
    }
    float[] vector = new float[bytes.remaining() / Float.BYTES];
    bytes.asFloatBuffer().get(vector);
    return vector;
  }

  /** A collection would refuse these vectors too, but blame the record and set it aside. */
  private float[] checked(float[] vector, int index) {
    if (vector.length != endpoint.dimension()) {
      throw wrong(
          "has a vector of dimension %d; expected %d. Correct '%s' in %s, or set '%s'"
              .formatted(
                  vector.length,
                  endpoint.dimension(),
                  EndpointFile.DIMENSION,
                  EndpointFile.NAME,
                  EndpointFile.SEND_DIMENSIONS));
    }
    String remedy = ". Check the model that the endpoint runs";
    boolean zero = true;
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw wrong(
            "has %s as component %d at index %d; expected a finite number"
                    .formatted(vector[i], i, index)
                + remedy);
      }
      zero &= vector[i] == 0;
    }
    if (zero) {
      throw wrong("has only zeros at index %d; expected a direction".formatted(index) + remedy);
    }
    return vector;
  }

  private VicinalException wrong(String problem) {
    return endpoint.target().failure(ErrorCode.INVALID_CONFIGURATION, "the response " + problem);
  }
}
