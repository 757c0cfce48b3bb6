package io.vicinal.benchmarks.text;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedCollection;
import io.vicinal.core.EmbeddedDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** An embedded collection. Its vector field, which every collection needs, stays null. */
final class VicinalText implements TextEngine {
  private static final String NAME = "texts";
  private static final String BODY = "body";
  private static final int BATCH = 1000;

  private final EmbeddedDatabase database;
  private final EmbeddedCollection collection;

  VicinalText(Path folder, TextAnalyzer analyzer) {
    CollectionSchema schema =
        new CollectionSchema(
                IdType.INT64,
                List.of(VectorField.of("v", 1, Metric.EUCLIDEAN).asNullable()),
                List.of(new Attribute(BODY, ScalarType.STRING)))
            .withTextField(TextField.of(BODY, analyzer));
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
    collection =
        database.collectionNames().isEmpty()
            ? database.createCollection(CollectionSpec.of(NAME, schema))
            : database.collection(NAME);
  }

  @Override
  public void load(Iterator<String> texts) {
    for (long id = 0; texts.hasNext(); ) {
      List<VectorRecord> batch = new ArrayList<>();
      while (batch.size() < BATCH && texts.hasNext()) {
        batch.add(new VectorRecord(RecordId.of(id++), Map.of(), Map.of(BODY, texts.next())));
      }
      collection.upsert(batch);
    }
    collection.flush();
    collection.compact();
  }

  @Override
  public List<Long> search(MatchQuery query, int k) {
    return collection.search(SearchRequest.nearest(BODY, query, k)).neighbors().stream()
        .map(hit -> ((RecordId.Int64) hit.record().id()).value())
        .toList();
  }

  @Override
  public void close() {
    database.close();
  }
}
