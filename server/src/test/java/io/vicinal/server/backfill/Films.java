package io.vicinal.server.backfill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.TestNode;
import io.vicinal.server.TestNode.Answer;
import io.vicinal.testkit.MockEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** A collection with the texts {@code title}, which gets the vector field {@code w}. */
record Films(TestNode node, RemoteDatabase database, String name, String model) {
  static String modelIn(Path folder) {
    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      return embedder.model().name();
    }
  }

  static VectorRecord film(long id, String title) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of(1, 2)), Map.of("title", title, "year", id));
  }

  static void eventually(Runnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .dontCatchUncaughtExceptions()
        .ignoreExceptionsInstanceOf(VicinalException.class)
        .untilAsserted(assertion::run);
  }

  /** Creates it with further keys of its definition, and with the titles of the ids from 0 on. */
  Films create(String keys, int count, LongFunction<String> titles) {
    String definition =
        """
        {'name': '%s', 'shards': 2, %s 'vectors': {'v': {'metric': 'dot', 'dimension': 2}},
         'attributes': {'title': 'string', 'year': 'int64'}}
        """
            .formatted(name, keys);
    Answer created = node.post("/v1/collections", definition);
    assertThat(created.status()).as(created.body()).isIn(201, 409);
    open().upsert(LongStream.range(0, count).mapToObj(id -> film(id, titles.apply(id))).toList());
    return this;
  }

  RemoteCollection open() {
    return database.collection(name);
  }

  Films set(String setting, String value) {
    database.updateSchema(
        name,
        List.of(
            new SchemaChange.SetProperty("vicinal.embedding.w." + setting, Optional.of(value))));
    return this;
  }

  /** Returns the description in the response. */
  String addField() {
    String change =
        """
        {'changes': [{'op': 'add', 'path': ['w'],
          'vector': {'metric': 'dot', 'dimension': 3, 'source': 'title', 'model': '%s'}}]}
        """
            .formatted(model);
    return post("schema", change).toString();
  }

  JsonNode post(String path, String body) {
    Answer answer = node.post("/v1/collections/" + name + "/" + path, body);
    assertThat(answer.status()).as(answer.body()).isLessThan(300);
    return answer.json();
  }

  String startJob(int rate) {
    return post("backfill?wait=false", "{'field': 'w', 'rate': " + rate + "}").get("id").asText();
  }

  boolean isComplete() {
    return EmbeddingSource.isComplete(open().schema(), "w");
  }

  Optional<String> runner() {
    return new BackfillProperties("w").runner(open().schema());
  }

  List<VectorRecord> records() {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor =
        open().reading(ReadOptions.of(ReadLevel.LINEARIZABLE)).scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  void assertFilled() {
    assertThat(isComplete()).isTrue();
    assertThat(records())
        .isNotEmpty()
        .allSatisfy(record -> {
          String text = String.valueOf(record.attributes().get("title"));
          assertThat(record.vectors().get("w"))
              .isEqualTo(text.isBlank() ? null : DenseVector.of(MockEndpoint.vector(text)));
        });
  }
}
