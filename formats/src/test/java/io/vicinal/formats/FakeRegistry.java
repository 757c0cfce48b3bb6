package io.vicinal.formats;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.value.JsonValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.apache.avro.Schema;

/** What a reader sees of a schema registry, below a path as behind a proxy. */
final class FakeRegistry implements AutoCloseable {
  private static final String ROOT = "/registry/";
  private static final Answer UNKNOWN = new Answer(404, "{\"error_code\": 40403}");

  private record Answer(int status, String body) {}

  /** A request that has come; the path is below the registry's URL. */
  record Request(String path, Headers headers, String body) {}

  private final HttpServer server;
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile Predicate<String> accepts = authorization -> true;

  private FakeRegistry(HttpServer server) {
    this.server = server;
  }

  static FakeRegistry start() throws IOException {
    return start(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
  }

  /** One that speaks TLS as {@code localhost}, and only to clients with a certificate. */
  static FakeRegistry start(SSLContext tls) throws IOException {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = tls.getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return start(server);
  }

  private static FakeRegistry start(HttpServer server) {
    FakeRegistry registry = new FakeRegistry(server);
    server.createContext(ROOT, registry::serve);
    server.start();
    return registry;
  }

  String url() {
    String host = server instanceof HttpsServer ? "https://localhost:" : "http://127.0.0.1:";
    return host + server.getAddress().getPort() + "/registry";
  }

  String option() {
    return "registry-url=" + url();
  }

  /** Serves a registry's document of a schema by its id, its GUID, and its subject and version. */
  void register(Map<?, ?> schema) {
    String body = JsonValues.write(schema);
    answer("schemas/ids/" + schema.get("id"), 200, body);
    answer("schemas/guids/" + schema.get("guid"), 200, body);
    String subject = SchemaId.encode(String.valueOf(schema.get("subject")));
    answer("subjects/" + subject + "/versions/" + schema.get("version"), 200, body);
  }

  void register(int id, Schema schema) {
    answer("schemas/ids/" + id, 200, JsonValues.write(Map.of("schema", schema.toString())));
  }

  void answer(String path, int status, String body) {
    answers.put(ROOT + path, new Answer(status, body));
  }

  /** The header of each request so far; "null" where there was none. */
  List<String> authorizations() {
    return requests.stream().map(request -> authorization(request.headers())).toList();
  }

  List<Request> requests() {
    return requests;
  }

  /** Answers 401 to other credentials, and repeats them as some proxies do. */
  void acceptOnly(String authorization) {
    accepts = authorization::equals;
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private static String authorization(Headers headers) {
    return String.valueOf(headers.getFirst("Authorization"));
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      URI request = exchange.getRequestURI();
      requests.add(
          new Request(
              request.toString().substring(ROOT.length()),
              exchange.getRequestHeaders(),
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
      Answer answer =
          answers.getOrDefault(
              request.toString(), answers.getOrDefault(request.getRawPath(), UNKNOWN));
      String authorization = authorization(exchange.getRequestHeaders());
      if (!accepts.test(authorization)) {
        answer = new Answer(401, "rejected: " + authorization);
      }
      byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
