package io.vicinal.client.internal;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.model.StaleVectors.Embedded;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.records.SourceTexts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Has a node embed the texts whose model a writer lacks, before the writer builds a segment. A node
 * stores a segment as it is. For one thread.
 */
public final class NodeEmbedding {
  private static final int CHARACTERS_PER_REQUEST = 1 << 20;

  private final RemoteCollection collection;
  private final Consumer<String> warnings;
  private final Set<String> told = new HashSet<>();
  private final Map<String, Boolean> hasModel = new HashMap<>();

  /** For each lenient field, the number of texts in a row that have got no vector. */
  private final Map<String, Integer> failures = new HashMap<>();

  /** Passes on each warning once. */
  public NodeEmbedding(RemoteCollection collection, Consumer<String> warnings) {
    this.collection = collection;
    this.warnings = warnings;
  }

  /** Fills the vectors that a batch of upserts lacks. Only a lenient source may leave some out. */
  public void fill(VectorSchemaRoot batch) {
    SourceProperties.all(collection.schema())
        .forEach(source -> fill(new SourceColumns(batch, source)));
  }

  /** Fills the vectors of one source. */
  public void fill(SourceColumns columns) {
    Map<String, RecordId> missing = columns.idsOfMissingTexts(collection.schema().idType());
    columns.fill(vectorsOf(columns.source().field(), missing).vectors());
  }

  /** Whether the node had the model of a field when it was last asked for vectors. */
  public boolean hasModel(String field) {
    return hasModel.getOrDefault(field, false);
  }

  /** Embeds texts, each of which comes with the id of one of its records. */
  public Embedded vectorsOf(String field, Map<String, RecordId> idsByText) {
    Map<String, float[]> vectors = new HashMap<>();
    for (List<SourceTexts.Text> texts : requests(idsByText)) {
      // A dead endpoint would cost each request a timeout, so the rest is left to the backfill.
      if (failures.getOrDefault(field, 0) < SourceTexts.MAX_RECORDS) {
        embed(field, texts, vectors);
      }
    }
    return new Embedded(vectors, hasModel(field));
  }

  private static List<List<SourceTexts.Text>> requests(Map<String, RecordId> idsByText) {
    List<List<SourceTexts.Text>> requests = new ArrayList<>();
    List<SourceTexts.Text> last = List.of();
    long characters = 0;
    for (Map.Entry<String, RecordId> each : idsByText.entrySet()) {
      if (last.isEmpty()
          || last.size() == SourceTexts.MAX_RECORDS
          || characters >= CHARACTERS_PER_REQUEST) {
        last = new ArrayList<>();
        requests.add(last);
        characters = 0;
      }
      last.add(new SourceTexts.Text(each.getValue().toString(), each.getKey()));
      characters += each.getKey().length();
    }
    return requests;
  }

  private void embed(String field, List<SourceTexts.Text> texts, Map<String, float[]> vectors) {
    Optional<SourceTexts.Answer> answer = collection.embedSource(new SourceTexts(field, texts));
    if (answer.isEmpty()) {
      failures.put(field, SourceTexts.MAX_RECORDS);
      warn(
          ("Texts of '%s' are written without a vector in '%s', because the node is too old to"
                  + " embed them. Give the writer the model, or upgrade the nodes and backfill")
              .formatted(collection.name(), field));
      return;
    }
    hasModel.put(field, answer.get().hasModel());
    answer.map(SourceTexts.Answer::warning).ifPresent(this::warn);
    for (int i = 0; i < texts.size(); i++) {
      float[] vector = answer.get().vectors().get(i);
      if (vector.length == 0) {
        failures.merge(field, 1, Integer::sum);
      } else {
        failures.remove(field);
        vectors.put(texts.get(i).text(), vector);
      }
    }
  }

  private void warn(String warning) {
    if (told.add(warning)) {
      warnings.accept(warning);
    }
  }
}
