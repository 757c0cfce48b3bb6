package io.vicinal.flink.functions;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.Retries;
import io.vicinal.embedding.FieldEmbedder;
import io.vicinal.embedding.SharedEmbedder;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.ShortConnection;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.documents.Models;
import io.vicinal.formats.mapping.UnavailableValue;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.flink.table.functions.SpecializedFunction.SpecializedContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The models of one function in one subtask. Each is loaded at its first call, shared with the
 * other subtasks of the process, and checked against the field that the call names. Thread safe.
 */
final class Embedders implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Embedders.class);
  private static final String PLACEHOLDER = UnavailableValue.DEFAULT;

  private record Opened(
      SharedEmbedder share,
      Optional<ModelWatch> watch,
      Function<List<String>, List<float[]>> embed) {}

  private final String uri;
  private final @Nullable String apiKey;

  /** Whether the texts are queries, which get the query prompt and name no model. */
  private final boolean queries;

  /** See {@link EmbedCall#literalEndpoint}. */
  private final @Nullable String literalEndpoint;

  /** Set while the job is planned, and shipped to the tasks; see {@link RetractionCheck}. */
  private volatile EndpointUse endpointUse = EndpointUse.UNCHECKED;

  private transient @Nullable Map<EmbedCall, Opened> opened;
  private transient long truncated;

  Embedders(String uri, @Nullable String apiKey, boolean queries) {
    this(uri, apiKey, queries, null);
  }

  private Embedders(
      String uri, @Nullable String apiKey, boolean queries, @Nullable String literalEndpoint) {
    this.uri = uri;
    this.apiKey = apiKey;
    this.queries = queries;
    this.literalEndpoint = literalEndpoint;
  }

  /** Those of one call in a statement, which the planner has optimized. */
  Embedders at(SpecializedContext context, Determinism determinism) {
    String endpoint = EmbedCall.literalEndpoint(context.getCallContext()).orElse(null);
    Embedders specialized = new Embedders(uri, apiKey, queries, endpoint);
    specialized.endpointUse = determinism.endpointUse(context.getConfiguration());
    return specialized;
  }

  /** For a call of which it is known that no retraction is matched by its vector. */
  void allowEndpoints() {
    endpointUse = EndpointUse.SAFE;
  }

  /** For the task's thread, before it passes a text on. */
  void noteTask() {
    if (endpointUse != EndpointUse.SAFE && InsertOnlyTask.isCurrent()) {
      allowEndpoints();
    }
  }

  /** Whether a condition on the call's vectors might let a row pass, and not its retraction. */
  synchronized boolean needsConditionsChecked() {
    return endpointUse == EndpointUse.CHECKED;
  }

  /** Notes that a sink checks the call, and refuses now what the tasks would still refuse. */
  synchronized void checkForSink() {
    if (endpointUse == EndpointUse.ANALYZED) {
      endpointUse = EndpointUse.CHECKED;
    }
    if (literalEndpoint != null) {
      checkEndpoint(literalEndpoint);
    }
  }

  /** The vector of one text. Waits for an endpoint that is away, as for a node. */
  float[] embed(EmbedCall call, String text) throws InterruptedException {
    noteTask();
    Supplier<List<float[]>> attempt = attempt(call, List.of(text));
    return new Retries(Patience.OF_JOINS.retryTimeout(), System::nanoTime)
        .loggedAs(Embedders.class)
        .run(attempt)
        .get(0);
  }

  /**
   * How many texts to embed together. A local model gets each alone: in a batch its vector would
   * depend on the other texts, and Flink drops a retraction whose vector differs in any bit from
   * that of the row it retracts. An endpoint promises no equal bits either way.
   */
  synchronized int batchSize(EmbedCall call) throws InterruptedException {
    return opened(call).share().textsPerRequest().orElse(1);
  }

  /** Checks texts and opens their model. The result embeds them, and may be run again. */
  synchronized Supplier<List<float[]>> attempt(EmbedCall call, List<String> texts)
      throws InterruptedException {
    texts.forEach(Embedders::requireAvailable);
    Opened embedder = opened(call);
    return () -> {
      synchronized (this) {
        embedder.watch().ifPresent(ModelWatch::check);
        return embedder.embed().apply(texts);
      }
    };
  }

  private Opened opened(EmbedCall call) throws InterruptedException {
    if (opened == null) {
      opened = new HashMap<>();
    }
    Opened embedder = opened.get(call);
    if (embedder == null) {
      embedder = open(call);
      opened.put(call, embedder);
    }
    return embedder;
  }

  /** Logs at each power of two. The embedder's own warning does not reach Flink's log file. */
  private void countTruncation(EmbedCall call) {
    truncated++;
    if (Long.bitCount(truncated) == 1) {
      LOG.warn(
          "Function embed has truncated texts that are longer than model '{}' reads: {} so far in"
              + " this subtask. Split long texts into chunks",
          Printable.of(call.model()),
          truncated);
    }
  }

  /** Looks inside the text, since queries join columns: {@code title || ' ' || body}. */
  private static void requireAvailable(String text) {
    if (text.contains(PLACEHOLDER)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "function embed has a text with Debezium's placeholder '"
              + PLACEHOLDER
              + "'; expected the column's value, which REPLICA IDENTITY FULL gives. If texts only"
              + " mention it, embed REPLACE(text, '__debezium', 'debezium')");
    }
  }

  private Opened open(EmbedCall call) throws InterruptedException {
    SharedEmbedder embedder = Models.open(call.model());
    IntConsumer cut = index -> countTruncation(call);
    try {
      if (embedder.textsPerRequest().isPresent()) {
        checkEndpoint(call.model());
      }
      if (call.field() == null) {
        return new Opened(
            embedder,
            Optional.empty(),
            queries
                ? embedder.forNewField()::embedQueries
                : texts -> embedder.embedAll(texts, cut));
      }
      FieldEmbedder bound = bind(embedder, call.field());
      ModelWatch watch = new ModelWatch(target(call.field()), call.field().name(), bound.model());
      return new Opened(
          embedder,
          Optional.of(watch),
          queries ? bound::embedQueries : texts -> bound.embedDocuments(texts, cut));
    } catch (InterruptedException | RuntimeException e) {
      embedder.close();
      throw e;
    }
  }

  private void checkEndpoint(String model) {
    if (endpointUse == EndpointUse.UNCHECKED) {
      throw RetractionCheck.unanalyzed(model);
    }
    if (endpointUse == EndpointUse.ANALYZED) {
      throw RetractionCheck.withoutSink(model);
    }
  }

  private Target target(EmbedCall.Field field) {
    return Target.of(uri, apiKey, field.collection(), null);
  }

  private FieldEmbedder bind(SharedEmbedder embedder, EmbedCall.Field field)
      throws InterruptedException {
    Patience patience = Patience.OF_JOINS;
    ConnectionOptions connection = target(field).connection(patience.requestTimeout(), 1);
    return new Retries(patience.retryTimeout(), System::nanoTime)
        .loggedAs(Embedders.class)
        .run(() -> ShortConnection.ask(connection, database -> bind(embedder, field, database)));
  }

  private FieldEmbedder bind(
      SharedEmbedder embedder, EmbedCall.Field field, RemoteDatabase database) {
    FieldEmbedder bound =
        embedder.forField(database.collection(field.collection()).schema(), field.name());
    if (!queries) {
      bound.model().register(database, field.collection(), field.name());
    }
    return bound;
  }

  synchronized void close() {
    if (opened != null) {
      for (Opened embedder : opened.values()) {
        embedder.watch().ifPresent(ModelWatch::close);
        embedder.share().close();
      }
      opened = null;
    }
  }
}
