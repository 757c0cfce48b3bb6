package io.vicinal.server.access;

import static io.vicinal.server.access.KeyedNode.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.DenseVector;
import io.vicinal.core.access.ApiKey;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.StageCommand;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.search.SearchMessage;
import io.vicinal.protocol.transport.ErrorHeader;
import io.vicinal.server.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.ActionType;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.Criteria;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightMethod;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.SyncPutListener;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every route, Flight method, ticket and action against every kind of key. They are taken from the
 * node ({@code OpenApiTest} holds its description to its routes), and one that {@code
 * access-matrix.txt} lacks must be for admins of everything. {@code SecureReplicasIT} has the
 * requests between nodes.
 */
class AccessMatrixTest {
  private static final String BOOKS =
      "{'name': 'books', 'vectors': {'v': {'dimension': 3, 'metric': 'cosine'}},"
          + " 'attributes': {'title': 'string', 'year': 'int32'}}";
  private static final String ENCRYPTION_KEY = "5d".repeat(32);

  private enum Need {
    NOTHING,
    KEY,
    READ,
    READ_ALL,
    WRITE,
    ADMIN,
    ADMIN_ALL
  }

  private record Holder(String name, String key, Set<Need> granted) {}

  private record Rule(Need need, String body) {}

  /** Makes a call, and returns {@code OK} or the code of its error. */
  private interface Call {
    String outcome(String key, String body) throws Exception;
  }

  private final Map<String, Rule> rules = readRules();
  private final Map<String, Call> calls = new LinkedHashMap<>();
  private final StringBuilder said = new StringBuilder();
  private final TracedLog log = new TracedLog();
  private final BufferAllocator allocator = new RootAllocator();
  private final KeyedNode node;
  private final FlightClient flight;

  AccessMatrixTest(@TempDir Path folder) throws IOException {
    node =
        new KeyedNode(
            folder,
            "log.slow-search=0s",
            "backups.directory=" + folder.resolve("backups"),
            "encryption.key=file:" + Files.writeString(folder.resolve("key"), ENCRYPTION_KEY));
    flight =
        FlightClient.builder(allocator, new Location(URI.create(node.node.node().flightUri())))
            .build();
  }

  @AfterEach
  void close() throws Exception {
    try (log;
        allocator;
        node) {
      flight.close();
    }
  }

  @Test
  void eachCallIsForItsRoleAloneAndNoSecretGetsOut() throws Exception {
    List<Holder> holders = holders();
    addRoutes();
    addFlightCalls();
    assertThat(calls.keySet()).containsAll(rules.keySet());
    System.out.println(calls.size() + " calls with " + holders.size() + " kinds of key");

    List<String> holes = new ArrayList<>();
    List<String> administration = new ArrayList<>();
    for (Map.Entry<String, Call> call : calls.entrySet()) {
      String name = call.getKey();
      Rule rule = rules.getOrDefault(name, new Rule(Need.ADMIN_ALL, ""));
      if (node.send(ADMIN, "GET", "/v1/collections/books", "").status() == 404) {
        node.post("/v1/collections", BOOKS);
      }
      for (Holder holder : holders) {
        String outcome = call.getValue().outcome(holder.key(), rule.body());
        if (!isRight(outcome, holder, rule.need())) {
          holes.add(name + " with " + holder.name() + ": " + outcome);
        }
      }
      if (rule.need().compareTo(Need.ADMIN) >= 0 && !name.matches("GET .*")) {
        administration.add(filled(name));
      }
    }

    assertThat(holes).isEmpty();
    List<JsonNode> audited = node.audit("administration");
    assertThat(audited)
        .filteredOn(line -> line.path("key").asText().equals("admin"))
        .filteredOn(line -> !line.path("outcome").asText().equals("started"))
        .map(line -> line.path("action").asText())
        .containsExactlyElementsOf(administration);
    assertThat(audited)
        .map(line -> line.path("key").asText())
        .containsOnly("admin-key-file", "admin", "owner");
    assertEachWasLoggedAhead(audited);
    assertNoSecret(holders);
  }

  private static void assertEachWasLoggedAhead(List<JsonNode> lines) {
    Map<JsonNode, JsonNode> started = new HashMap<>();
    for (JsonNode line : lines) {
      assertThat(line.path("client").asText()).isEqualTo("127.0.0.1");
      if (line.path("outcome").asText().equals("started")) {
        started.put(line.get("requestId"), line.get("parameters"));
      } else {
        assertThat(started).containsEntry(line.get("requestId"), line.get("parameters"));
      }
    }
  }

  private static boolean isRight(String outcome, Holder holder, Need need) {
    if (need == Need.NOTHING || holder.granted().contains(need)) {
      return !Set.of("UNAUTHENTICATED", "FORBIDDEN", "INTERNAL").contains(outcome);
    }
    return outcome.equals(holder.granted().isEmpty() ? "UNAUTHENTICATED" : "FORBIDDEN");
  }

  private List<Holder> holders() {
    List<Holder> holders =
        List.of(
            holder("expired", "admin", "*"),
            holder("rotated", "admin", "*"),
            holder("revoked", "admin", "*"),
            new Holder("no key", "", Set.of()),
            holder("stranger", "admin", "films", Need.KEY),
            holder("reader", "read", "books*", Need.KEY, Need.READ),
            holder("monitor", "read", "*", Need.KEY, Need.READ, Need.READ_ALL),
            holder("writer", "write", "*", Need.KEY, Need.READ, Need.READ_ALL, Need.WRITE),
            holder("owner", "admin", "books*", Need.KEY, Need.READ, Need.WRITE, Need.ADMIN),
            holder("admin", "admin", "*", Need.values()));
    node.expire("expired", holders.get(0).key());
    node.post("/v1/keys/rotated/rotate", "{'overlap': 'PT0S'}");
    node.send(ADMIN, "DELETE", "/v1/keys/revoked", "");
    return holders;
  }

  private Holder holder(String name, String role, String collections, Need... granted) {
    return new Holder(name, node.createKey(name, role, collections), Set.of(granted));
  }

  private void assertNoSecret(List<Holder> holders) throws Exception {
    // A secret in the place of a name is an easy mistake.
    String pasted = holders.get(holders.size() - 1).key();
    for (String secret : List.of(pasted, ADMIN)) {
      rest(ADMIN, "DELETE", "/v1/keys/" + secret, "");
      rest(ADMIN, "POST", "/v1/keys", "{'role': 'read', 'name': '" + secret + "'}");
    }
    flight(ADMIN, "{'collection': '" + pasted + "'}", action("drop-collection"));
    assertThatThrownBy(() -> node.connect(pasted + "\n" + ADMIN))
        .hasMessageContaining("line break")
        .hasMessageNotContaining(pasted);
    said.append(node.metrics());
    node.close();
    assertThat(log.text()).contains("\"DEBUG\"", "/v1/keys/vicinal_***");
    String all =
        said
            + log.text()
            + node.audit("administration")
            + node.audit("refusals")
            + node.audit("anonymous");
    Stream<String> secrets =
        Stream.concat(holders.stream().map(Holder::key), Stream.of(ADMIN, ENCRYPTION_KEY))
            .filter(key -> !key.isEmpty())
            .flatMap(key -> Stream.of(key.substring(8, 24), ApiKey.hashOf(key)));
    assertThat(
            secrets
                .filter(all::contains)
                .flatMap(found -> all.lines().filter(line -> line.contains(found)).limit(1)))
        .isEmpty();
  }

  private void addRoutes() {
    for (Map.Entry<String, JsonNode> path :
        node.node.get("/openapi.json").json().get("paths").properties()) {
      for (Map.Entry<String, JsonNode> route : path.getValue().properties()) {
        String method = route.getKey().toUpperCase(Locale.ROOT);
        String example =
            route.getValue().at("/requestBody/content/application~1json/example").toString();
        calls.put(
            method + " " + path.getKey(),
            (key, given) ->
                given.startsWith("?")
                    ? rest(key, method, filled(path.getKey()) + given, "")
                    : rest(key, method, filled(path.getKey()), example));
      }
    }
  }

  private static String filled(String path) {
    return path.replace("{name}", "books").replaceAll("\\{\\w+}", "monday");
  }

  private String rest(String key, String method, String path, String body) {
    TestNode.Answer answer = node.send(key, method, path, body);
    said.append(answer.response().headers()).append(answer.body()).append('\n');
    return answer.status() < 300 ? "OK" : answer.json().path("code").asText();
  }

  private interface FlightCall {
    void run(byte[] body, CallOption key) throws Exception;
  }

  private void addFlightCalls() {
    for (FlightMethod method : FlightMethod.values()) {
      flightCalls(method)
          .forEach((kind, call) ->
              calls.put((method + " " + kind).strip(), (key, body) -> flight(key, body, call)));
    }
  }

  private Map<String, FlightCall> flightCalls(FlightMethod method) {
    FlightDescriptor books = FlightDescriptor.path("books");
    return switch (method) {
      case HANDSHAKE -> Map.of("", (body, key) -> flight.handshake(key));
      case LIST_FLIGHTS ->
          Map.of("", (body, key) -> flight.listFlights(Criteria.ALL, key).forEach(said::append));
      case LIST_ACTIONS -> Map.of("", (body, key) -> flight.listActions(key).forEach(said::append));
      case GET_FLIGHT_INFO -> Map.of("", (body, key) -> said.append(flight.getInfo(books, key)));
      case POLL_FLIGHT_INFO -> Map.of("", (body, key) -> said.append(flight.pollInfo(books, key)));
      case GET_SCHEMA -> Map.of("", (body, key) -> flight.getSchema(books, key));
      case DO_EXCHANGE -> Map.of("", this::exchange);
      case DO_GET ->
          each(
              Stream.of(DoGetRequest.class.getRecordComponents())
                  .filter(key -> key.getType().isRecord())
                  .map(RecordComponent::getName),
              kind -> this::get);
      case DO_PUT ->
          each(
              Stream.concat(
                  Stream.of("path", "text"),
                  Stream.of(StageCommand.Content.values()).map(Enum::name)),
              kind ->
                  (body, key) ->
                      put(body.length == 0 ? books : FlightDescriptor.command(body), key));
      case DO_ACTION ->
          each(
              StreamSupport.stream(flight.listActions(header(ADMIN)).spliterator(), false)
                  .map(ActionType::getType),
              this::action);
    };
  }

  private static Map<String, FlightCall> each(
      Stream<String> kinds, Function<String, FlightCall> call) {
    return kinds.collect(Collectors.toMap(kind -> kind, call));
  }

  private FlightCall action(String type) {
    return (body, key) -> {
      byte[] sent =
          type.equals(Actions.SEARCH) || type.equals(Actions.SEARCH_TABLE)
              ? SearchMessage.encode(
                  Json.readTree(body, "search"),
                  PackedVectors.encode(List.of(DenseVector.of(1, 0, 0))))
              : body;
      flight
          .doAction(new Action(type, sent), key)
          .forEachRemaining(result -> said.append(new String(result.getBody(), UTF_8)));
    };
  }

  private void get(byte[] ticket, CallOption key) throws Exception {
    drain(flight.getStream(new Ticket(ticket), key));
  }

  private void exchange(byte[] command, CallOption key) throws Exception {
    FlightClient.ExchangeReaderWriter exchange =
        flight.doExchange(FlightDescriptor.command(command), key);
    exchange.getWriter().completed();
    drain(exchange.getReader());
  }

  private void drain(FlightStream stream) throws Exception {
    try {
      while (stream.next()) {
        said.append(stream.getRoot().contentToTSVString());
      }
    } finally {
      stream.close();
    }
  }

  private void put(FlightDescriptor target, CallOption key) {
    try (VectorSchemaRoot root = VectorSchemaRoot.create(new Schema(List.of()), allocator);
        SyncPutListener answers = new SyncPutListener()) {
      FlightClient.ClientStreamListener stream = flight.startPut(target, root, answers, key);
      stream.completed();
      stream.getResult();
    }
  }

  private String flight(String key, String body, FlightCall call) throws Exception {
    try {
      call.run(body.replace('\'', '"').getBytes(UTF_8), header(key));
      return "OK";
    } catch (FlightRuntimeException e) {
      said.append(e.status()).append('\n');
      return e.status().metadata().containsKey(ErrorHeader.NAME)
          ? e.status().metadata().get(ErrorHeader.NAME)
          : e.status().code().name();
    }
  }

  private static CallOption header(String key) {
    FlightCallHeaders headers = new FlightCallHeaders();
    if (!key.isEmpty()) {
      headers.insert("authorization", "Bearer " + key);
    }
    return new HeaderCallOption(headers);
  }

  private static Map<String, Rule> readRules() throws IOException {
    try (InputStream table =
        Objects.requireNonNull(AccessMatrixTest.class.getResourceAsStream("/access-matrix.txt"))) {
      return new String(table.readAllBytes(), UTF_8)
          .replace("BOOKS", BOOKS)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> (line + "  ").split(" {2,}", -1))
          .collect(Collectors.toMap(row -> row[1], row -> new Rule(Need.valueOf(row[0]), row[2])));
    }
  }
}
