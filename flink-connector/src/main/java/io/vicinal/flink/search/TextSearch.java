package io.vicinal.flink.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Neighbor;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.client.NeighborStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.records.ResponseColumns;
import io.vicinal.protocol.search.RerankJson;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.flink.table.data.ArrayData;
import org.jspecify.annotations.Nullable;

/**
 * Runs the searches of a batch of rows that have texts, over one stream.
 *
 * @param keywords null for a vector search, whose text is only the query of its reranking
 * @param rerank null if the node does not rerank
 * @param embeds whether the node computes each query's vector from its text
 */
record TextSearch(@Nullable KeywordOptions keywords, @Nullable RerankJson rerank, boolean embeds)
    implements Serializable {
  boolean searchesVectors() {
    return keywords == null || keywords.hybrid() != null;
  }

  /** Whether a row can have neighbors. A hybrid search needs only its text or its vector. */
  boolean accepts(@Nullable String text, @Nullable ArrayData vector) {
    return text == null
        ? vector != null && rerank == null
        : vector != null || embeds || keywords != null;
  }

  /** Refuses a collection without the text index, or without a model that the node needs. */
  void check(CollectionSchema schema, SearchRequest request) {
    if (keywords != null) {
      SearchRequest unused = keywords.template(options(request), schema);
    }
    if (embeds && EmbeddingModel.nameIn(schema, request.vectorField()).isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot embed the texts of a search: vector field '%s' names no model. Pass a"
                  + " vector after the text, or leave out 'field' to search by keywords alone")
              .formatted(request.vectorField()));
    }
  }

  /** A row's text, after a check of its length; null for one that is blank. */
  static @Nullable String checked(@Nullable String text) {
    return text == null || text.isBlank() ? null : MatchQuery.of(text).text();
  }

  /** The neighbors of each query. Their distances are negated scores. */
  List<List<Neighbor>> run(
      RemoteCollection collection, SearchRequest request, List<NearestQuery> queries) {
    List<NearestQuery> sent = embeds ? embedded(collection, request, queries) : queries;
    SearchOptions options = options(request);
    RecordBatches records = RecordBatches.of(collection.schema(), request.projection());
    List<List<Neighbor>> found = new ArrayList<>();
    sent.forEach(query -> found.add(new ArrayList<>()));
    try (NeighborStream stream =
            keywords == null
                ? collection.nearestReranked(options)
                : collection.nearestMatching(options, keywords);
        VectorSchemaRoot batch =
            VectorSchemaRoot.create(stream.querySchema(), collection.allocator())) {
      write(sent, batch);
      stream.send(batch);
      stream.finishSending();
      while (stream.loadNext()) {
        VectorSchemaRoot hits = stream.root();
        ResponseColumns.require(
            NearestColumns.neighbors(collection.schema(), options), hits.getSchema());
        for (int row = 0; row < hits.getRowCount(); row++) {
          found
              .get(NearestColumns.queryNumbers(hits).get(row))
              .add(new Neighbor(records.read(hits, row), NearestColumns.distances(hits).get(row)));
        }
      }
    }
    return found;
  }

  private SearchOptions options(SearchRequest request) {
    SearchOptions options = SearchOptions.of(request);
    return rerank == null ? options : options.rerankedBy(rerank);
  }

  private static List<NearestQuery> embedded(
      RemoteCollection collection, SearchRequest request, List<NearestQuery> queries) {
    List<TextQuery> texts =
        queries.stream()
            .map(NearestQuery::text)
            .filter(Objects::nonNull)
            .map(TextQuery::new)
            .toList();
    if (texts.isEmpty()) {
      return queries;
    }
    Iterator<DenseVector> vectors = collection.embed(request.vectorField(), texts).iterator();
    List<NearestQuery> embedded = new ArrayList<>();
    for (NearestQuery query : queries) {
      embedded.add(
          query.text() == null
              ? query
              : new NearestQuery(vectors.next(), query.filter(), query.text()));
    }
    return embedded;
  }

  private static void write(List<NearestQuery> queries, VectorSchemaRoot batch) {
    for (int row = 0; row < queries.size(); row++) {
      NearestQuery query = queries.get(row);
      write(query.text(), batch, NearestColumns.MATCH, row);
      write(query.filter(), batch, NearestColumns.FILTER, row);
      if (query.vector().dimension() > 0) {
        ColumnValues.writeVector(batch.getVector(NearestColumns.VECTOR), row, query.vector());
      }
    }
    batch.setRowCount(queries.size());
  }

  private static void write(@Nullable String text, VectorSchemaRoot batch, String column, int row) {
    if (text != null) {
      ColumnValues.write(ScalarType.STRING, batch.getVector(column), row, text);
    }
  }
}
