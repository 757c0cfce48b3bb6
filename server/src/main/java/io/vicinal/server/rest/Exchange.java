package io.vicinal.server.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.NearestName;
import io.vicinal.protocol.transport.WarningHeader;
import io.vicinal.server.access.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request and its answer, as the routes see them. */
final class Exchange {
  private static final String JSON = "application/json";
  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  /** The most of a streamed answer that is held back. */
  private static final long MOST_HELD_BYTES = 16 << 20;

  private final HttpCall call;
  private final Map<String, String> path;
  private final Map<String, List<String>> query;
  private final Caller caller;
  private final RequestBody body;
  private final ClientConnection connection;
  private final Admission admission;
  private final RequestAccount account;
  private final long mostHeld;

  /** The document in the body once it is read, for the audit log. */
  private Object received = Map.of();

  Exchange(
      HttpCall call,
      Map<String, String> path,
      Caller caller,
      long maxBodyBytes,
      Admission admission) {
    this.call = call;
    this.path = path;
    this.query = QueryEncoding.parameters(call.request().getHttpURI().getQuery());
    this.caller = caller;
    this.body = new RequestBody(call, maxBodyBytes);
    this.connection = new ClientConnection(call);
    this.admission = admission;
    this.account = admission.open();
    this.mostHeld = Math.min(MOST_HELD_BYTES, admission.largeBytes() / 32);
  }

  /** Runs the action of a route, once, and charges what it takes to this request. */
  void run(Route.Action action) {
    try (account) {
      account.abandonWhen(connection::isGone);
      caller.audited(
          this::arguments,
          () -> {
            account.meter().run(() -> action.answer(this));
            return true;
          });
    } finally {
      connection.stopWatching();
      body.discard();
    }
  }

  /** The query's parameters and the body's keys, of which the audit log keeps those it knows. */
  private JsonNode arguments() {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    query.forEach((name, values) -> all.put(name, String.join(",", values)));
    return Json.writeTree(received) instanceof ObjectNode document ? all.setAll(document) : all;
  }

  /** Says how the request is divided if it can never fit. */
  void advise(Remedy remedy) {
    account.advise(remedy);
  }

  /** See {@link RequestAccount#retryableMeter}. */
  RequestMeter retryableMeter() {
    return account.retryableMeter();
  }

  /** See {@link Admission#stepBytes}. */
  long stepBytes() {
    return admission.stepBytes();
  }

  /** Who asks. */
  Caller caller() {
    return caller;
  }

  /** The collection's name in the path. */
  String collectionName() {
    return pathParameter("name");
  }

  /** The collection of the path. The answer says which state a snapshot's address stood for. */
  VectorCollection collectionIn(VectorDatabase database) {
    VectorCollection collection = database.collection(collectionName());
    SnapshotAddress.parse(collection.name())
        .ifPresent(read -> answerHeader("Vicinal-Snapshot", read.snapshot()));
    return collection;
  }

  /** What the path has in the place of a parameter. */
  String pathParameter(String name) {
    return Objects.requireNonNull(path.get(name), name);
  }

  /** The values of a query parameter, in their order. */
  List<String> parameters(String name) {
    return query.getOrDefault(name, List.of());
  }

  /** Whether a query parameter is there, with a value or without. */
  boolean hasParameter(String name) {
    return query.containsKey(name);
  }

  boolean hasParameters() {
    return !query.isEmpty();
  }

  /**
   * Refuses query parameters that the route does not know.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming those that it knows
   */
  void allowParameters(String... known) {
    List<String> names = List.of(known);
    for (String name : query.keySet()) {
      if (!names.contains(name)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "unknown query parameter '" + name + "'; " + hint(name, names));
      }
    }
  }

  /** A key of the body may resemble a parameter, as 'filter' does 'after': a POST gets no guess. */
  private String hint(String unknown, List<String> known) {
    if (!call.method().equals("POST")) {
      return NearestName.hint(unknown, known);
    }
    return "options belong in the JSON body"
        + (known.isEmpty() ? "" : ", except " + String.join(", ", known));
  }

  /** The value of a header, or the empty string. */
  String header(String name) {
    String value = call.header(name);
    return value == null ? "" : value;
  }

  /**
   * The document in the body.
   *
   * @throws VicinalException as {@link RequestBody#read} does
   */
  <T> T body(Class<T> type) {
    T document = body.read(type);
    body.discard();
    received = document;
    caller.receivedBody();
    connection.watch();
    return document;
  }

  /**
   * Answers a read with a document whose parts are made while it is written. A failure after the
   * answer has begun breaks the connection.
   */
  void stream(Object document) {
    AnswerStream answer = new AnswerStream(mostHeld, this::beginAnswer);
    try {
      Json.write(document, answer);
      answer.end(whole -> answer(200, JSON, whole));
    } catch (IOException gone) {
      call.abort(gone);
    } catch (RuntimeException | Error e) {
      if (answer.hasBegun()) {
        LOG.warn("the answer of request {} is broken off: {}", call.id(), e.toString());
        call.abort(e);
      }
      throw e;
    }
  }

  private OutputStream beginAnswer() throws IOException {
    connection.stopWatching();
    account.beginAnswer();
    answer(200, JSON, new byte[0]);
    return call.open();
  }

  void answer(int status, Object document) {
    answer(status, JSON, Json.write(document));
  }

  void answer(int status, String contentType, byte[] body) {
    call.answer(status, contentType, body);
  }

  /** Sets a header of the answer, which must not have begun. */
  void answerHeader(String name, String value) {
    call.answerHeader(name, value);
  }

  /** Adds a sentence for people to a response that succeeds. */
  void warn(String warning) {
    answerHeader(WarningHeader.NAME, warning);
  }

  void answerText(int status, String text) {
    answer(status, "text/plain;charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }
}
