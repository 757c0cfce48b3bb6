package io.vicinal.testkit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Serves OpenAI's embeddings API on the loopback address. It wants {@link #KEY}, echoes a wrong
 * one, and lists its vectors backwards, as their indexes allow. It also serves Cohere's rerank API.
 */
public final class MockEndpoint implements AutoCloseable {
  /** The key that it takes. */
  public static final String KEY = "sk-0a1b2c3d4e5f6g7h8i9j";

  /** That of its vectors. */
  public static final int DIMENSION = 3;

  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"");

  /** What it does with a request. */
  private interface Reaction {
    void to(HttpExchange exchange, String body) throws IOException;
  }

  private final HttpServer server;
  private final int generation;
  private final Queue<Reaction> planned = new ConcurrentLinkedQueue<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private volatile boolean jitters;
  private volatile Predicate<List<String>> isRefused = texts -> false;
  private volatile Reaction refusal = this::embed;

  private MockEndpoint(HttpServer server, int generation) {
    this.generation = generation;
    this.server = server;
  }

  /** On a free port. */
  public static MockEndpoint start() throws IOException {
    return start(1);
  }

  /** Starts one of several models. The generation is the first component of all its vectors. */
  public static MockEndpoint start(int generation) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    MockEndpoint endpoint = new MockEndpoint(HttpServer.create(any, 0), generation);
    endpoint.server.createContext("/v1/embeddings", endpoint::serve);
    endpoint.server.createContext("/v1/rerank", endpoint::serve);
    endpoint.server.start();
    return endpoint;
  }

  /** The vector that it gives a text. */
  public static float[] vector(String text) {
    return new float[] {1, text.length(), text.hashCode() % 1000};
  }

  /** The score that it gives a text: the nearer its length is to the query's, the better. */
  public static float score(String query, String text) {
    return 10 - Math.abs(query.length() - text.length());
  }

  /** Its base address. */
  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1";
  }

  /**
   * Writes the folder of its model, with the key in the file {@code key}.
   *
   * @param settings further ones, as in {@code 'max_texts': 2}
   */
  public Path folder(Path folder, String... settings) throws IOException {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("'dimension': " + DIMENSION);
    return write(folder, all);
  }

  /** As {@link #folder}, for its reranking model. */
  public Path rerankerFolder(Path folder, String... settings) throws IOException {
    return write(folder, new ArrayList<>(List.of(settings)));
  }

  private Path write(Path folder, List<String> all) throws IOException {
    String model = generation == 1 ? "mock" : "mock-" + generation;
    all.add("'url': '%s', 'model': '%s', 'key_file': 'key'".formatted(url(), model));
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("key"), KEY + "\n");
    Files.writeString(folder.resolve("endpoint.json"), json("{" + String.join(", ", all) + "}"));
    return folder;
  }

  /** Plans the response to one more request: JSON with single quotes, or any text. */
  public MockEndpoint thenResponds(int status, String body, Map<String, String> headers) {
    planned.add((exchange, request) -> {
      headers.forEach(exchange.getResponseHeaders()::add);
      respond(exchange, status, body);
    });
    return this;
  }

  /** From now on, it responds so to each request whose texts meet a condition. */
  public MockEndpoint refuses(Predicate<List<String>> texts, int status, String body) {
    refusal = (exchange, request) -> respond(exchange, status, body);
    isRefused = texts;
    return this;
  }

  /** From now on, it responds with 400 to each request that has a text with this word. */
  public MockEndpoint refusesTextsWith(String word) {
    return refuses(
        texts -> texts.stream().anyMatch(text -> text.contains(word)),
        400,
        "{'error': {'message': 'not allowed'}}");
  }

  /** From now on, the last bits of a text's vector differ from one request to the next. */
  public MockEndpoint jitters() {
    jitters = true;
    return this;
  }

  /** Plans to serve one more request as usual. */
  public MockEndpoint thenEmbeds() {
    planned.add(this::embed);
    return this;
  }

  /** Plans to close the connection of one more request. */
  public MockEndpoint thenHangsUp() {
    planned.add((exchange, request) -> exchange.close());
    return this;
  }

  /** Plans to send one more request the headers of a response, and never its body. */
  public MockEndpoint thenStalls() {
    planned.add((exchange, request) -> exchange.sendResponseHeaders(200, 0));
    return this;
  }

  /** The bodies of all requests so far. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  /** The texts of each of them. */
  public List<List<String>> inputs() {
    return requests.stream().map(MockEndpoint::inputsOf).toList();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    requests.add(body);
    Reaction reaction = planned.poll();
    if (reaction == null) {
      reaction = isRefused.test(inputsOf(body)) ? refusal : this::embed;
    }
    reaction.to(exchange, body);
  }

  private void embed(HttpExchange exchange, String request) throws IOException {
    String given = exchange.getRequestHeaders().getFirst("Authorization");
    if (!("Bearer " + KEY).equals(given)) {
      respond(exchange, 401, "{'error': {'message': 'Incorrect API key: %s'}}".formatted(given));
      return;
    }
    if (exchange.getRequestURI().getPath().endsWith("/rerank")) {
      rerank(exchange, request);
      return;
    }
    List<String> data = new ArrayList<>();
    for (String text : inputsOf(request)) {
      ByteBuffer bytes = ByteBuffer.allocate(DIMENSION * Float.BYTES);
      float[] vector = vector(text);
      vector[0] = generation;
      if (jitters) {
        vector[0] += requests.size() * Math.ulp(vector[0]);
      }
      bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
      data.add(
          0,
          "{'object': 'embedding', 'index': %d, 'embedding': '%s'}"
              .formatted(data.size(), Base64.getEncoder().encodeToString(bytes.array())));
    }
    String usage = "'usage': {'prompt_tokens': 1, 'total_tokens': 1}";
    respond(
        exchange,
        200,
        "{'object': 'list', 'model': 'mock', 'data': %s, %s}".formatted(data, usage));
  }

  private static void rerank(HttpExchange exchange, String request) throws IOException {
    List<String> strings = STRING.matcher(request).results().map(each -> each.group(1)).toList();
    String query = strings.get(strings.indexOf("query") + 1).translateEscapes();
    List<String> results = new ArrayList<>();
    for (String text : inputsOf(request)) {
      results.add(
          0, "{'index': %d, 'relevance_score': %s}".formatted(results.size(), score(query, text)));
    }
    respond(exchange, 200, "{'results': %s}".formatted(results));
  }

  /** The strings between the brackets, of which a request has one pair. */
  private static List<String> inputsOf(String request) {
    return STRING
        .matcher(request.substring(request.indexOf('['), request.lastIndexOf(']')))
        .results()
        .map(string -> string.group(1).translateEscapes())
        .toList();
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(json(body).getBytes(StandardCharsets.UTF_8));
    }
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
