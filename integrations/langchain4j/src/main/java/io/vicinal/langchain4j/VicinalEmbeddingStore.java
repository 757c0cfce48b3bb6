package io.vicinal.langchain4j;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchResult;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.RelevanceScore;
import dev.langchain4j.store.embedding.filter.Filter;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.stores.DocumentStore;
import io.vicinal.stores.Entry;
import io.vicinal.stores.Hit;
import io.vicinal.stores.PlainJson;
import io.vicinal.stores.StoreLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps LangChain4j's embeddings and text segments in a collection. Thread safe.
 *
 * <p>The first write creates the collection if there is none. Arguments that LangChain4j's contract
 * forbids cause an {@link IllegalArgumentException}, and all other failures a {@link
 * VicinalException}.
 */
public final class VicinalEmbeddingStore implements EmbeddingStore<TextSegment> {
  private final DocumentStore documents;

  private VicinalEmbeddingStore(DocumentStore documents) {
    this.documents = documents;
  }

  /** Starts to build a store. The caller closes the database when it no longer uses the store. */
  public static Builder builder(VectorDatabase database, String collection) {
    return new Builder(database, collection);
  }

  @Override
  public String add(Embedding embedding) {
    return addAll(List.of(embedding)).get(0);
  }

  @Override
  public void add(String id, Embedding embedding) {
    requireId(id);
    addAll(List.of(id), List.of(embedding), null);
  }

  @Override
  public String add(Embedding embedding, @Nullable TextSegment segment) {
    return addAll(List.of(embedding), segment == null ? null : List.of(segment)).get(0);
  }

  @Override
  public List<String> addAll(List<Embedding> embeddings) {
    return addAll(embeddings, null);
  }

  /** Returns the ids that searches will return. For a composite key, these are JSON arrays. */
  @Override
  public List<String> addAll(List<Embedding> embeddings, @Nullable List<TextSegment> segments) {
    return documents.add(entries(generateIds(embeddings.size()), embeddings, segments));
  }

  @Override
  public void addAll(
      @Nullable List<String> ids,
      @Nullable List<Embedding> embeddings,
      @Nullable List<TextSegment> segments) {
    documents.add(
        entries(
            Objects.requireNonNullElse(ids, List.of()),
            Objects.requireNonNullElse(embeddings, List.of()),
            segments));
  }

  @Override
  public void removeAll(@Nullable Collection<String> ids) {
    if (ids != null) {
      ids.forEach(VicinalEmbeddingStore::requireId);
      documents.delete(ids);
    }
  }

  /**
   * Removes the segments that match a filter.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_FILTER} if a segment matches only because its
   *     value has another type than the filter's; nothing is removed then
   */
  @Override
  public void removeAll(@Nullable Filter filter) {
    if (filter == null) {
      throw new IllegalArgumentException("filter cannot be null");
    }
    documents.deleteWhere(LangChainFilters.convert(filter));
  }

  @Override
  public void removeAll() {
    documents.deleteAll();
  }

  @Override
  public EmbeddingSearchResult<TextSegment> search(EmbeddingSearchRequest request) {
    List<Hit> hits =
        documents.searchWithVectors(
            DenseVector.of(request.queryEmbedding().vector()),
            request.maxResults(),
            Optional.ofNullable(request.filter()).map(LangChainFilters::convert));
    return new EmbeddingSearchResult<>(
        hits.stream()
            .filter(hit -> score(hit) >= request.minScore())
            .map(VicinalEmbeddingStore::match)
            .toList());
  }

  private static List<Entry> entries(
      List<String> ids, List<Embedding> embeddings, @Nullable List<TextSegment> segments) {
    requireSameSize("ids", ids, "embeddings", embeddings);
    if (segments != null) {
      requireSameSize("embeddings", embeddings, "embedded", segments);
    }
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      requireId(ids.get(i));
      DenseVector vector = DenseVector.of(embeddings.get(i).vector());
      TextSegment segment = segments == null ? null : segments.get(i);
      entries.add(
          segment == null
              ? new Entry(ids.get(i), null, Map.of(), vector)
              : new Entry(ids.get(i), segment.text(), segment.metadata().toMap(), vector));
    }
    return entries;
  }

  /** LangChain4j's contract tests prescribe the wording of this check and the next. */
  private static void requireSameSize(String name, List<?> list, String otherName, List<?> other) {
    if (list.size() != other.size()) {
      throw new IllegalArgumentException(
          "%s size (%d) is not equal to %s size (%d); pass lists of the same size"
              .formatted(name, list.size(), otherName, other.size()));
    }
  }

  private static void requireId(@Nullable String id) {
    if (id == null || id.isBlank()) {
      throw new IllegalArgumentException("id cannot be null or blank");
    }
  }

  private static double score(Hit hit) {
    double score =
        switch (hit.metric()) {
          case COSINE, DOT -> RelevanceScore.fromCosineSimilarity(hit.similarity());
          case EUCLIDEAN, MANHATTAN -> hit.similarity();
        };
    return Math.max(0, Math.min(1, score));
  }

  private static EmbeddingMatch<TextSegment> match(Hit hit) {
    String text = hit.text();
    // LangChain4j has no segment with a blank text.
    TextSegment segment =
        text == null || text.isBlank() ? null : TextSegment.from(text, metadata(hit));
    Embedding embedding = Embedding.from(hit.vector().orElseThrow().toArray());
    return new EmbeddingMatch<>(score(hit), hit.id(), embedding, segment);
  }

  private static Metadata metadata(Hit hit) {
    Map<String, Object> values = new HashMap<>();
    hit.metadata().forEach((key, value) -> values.put(key, supported(value)));
    return new Metadata(values);
  }

  /** Other writers store values that {@link Metadata} cannot hold. They become JSON text. */
  private static Object supported(Object value) {
    if (value instanceof Byte || value instanceof Short) {
      return ((Number) value).intValue();
    }
    boolean isSupported =
        value instanceof String
            || value instanceof Integer
            || value instanceof Long
            || value instanceof Float
            || value instanceof Double;
    return isSupported ? value : PlainJson.write(value);
  }

  /** Collects the settings of a store. */
  public static final class Builder {
    private final VectorDatabase database;
    private final String collection;
    private String textColumn = StoreLayout.TEXT;
    private Optional<String> vectorColumn = Optional.empty();
    private Optional<Metric> metric = Optional.empty();

    private Builder(VectorDatabase database, String collection) {
      this.database = Objects.requireNonNull(database, "database");
      this.collection = Objects.requireNonNull(collection, "collection");
    }

    /** Names the column that holds a segment's text. The default is {@code text}. */
    public Builder textColumn(String name) {
      textColumn = Objects.requireNonNull(name, "name");
      return this;
    }

    /** Names the column that holds the embedding. A collection with several needs this. */
    public Builder vectorColumn(String name) {
      vectorColumn = Optional.of(name);
      return this;
    }

    /** Sets the metric of a new collection. The default is cosine. */
    public Builder metric(Metric value) {
      metric = Optional.of(value);
      return this;
    }

    /**
     * Builds the store.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the collection exists and
     *     lacks one of the columns, or has another metric
     */
    public VicinalEmbeddingStore build() {
      StoreLayout layout = new StoreLayout(collection, textColumn, vectorColumn, metric);
      return new VicinalEmbeddingStore(DocumentStore.creating(database, layout));
    }
  }
}
