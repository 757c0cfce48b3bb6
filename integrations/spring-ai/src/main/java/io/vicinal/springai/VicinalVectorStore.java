package io.vicinal.springai;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.stores.DocumentStore;
import io.vicinal.stores.Entry;
import io.vicinal.stores.Hit;
import io.vicinal.stores.StoreLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.ai.document.Document;
import org.springframework.ai.document.DocumentMetadata;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingOptions;
import org.springframework.ai.vectorstore.AbstractVectorStoreBuilder;
import org.springframework.ai.vectorstore.EmbeddedDocument;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.filter.Filter;
import org.springframework.ai.vectorstore.observation.AbstractObservationVectorStore;
import org.springframework.ai.vectorstore.observation.VectorStoreObservationContext;

/**
 * Keeps Spring AI's documents in a collection. Thread safe.
 *
 * <p>A document's score is its similarity to the query: the cosine, the inner product, or for the
 * other metrics 1 / (1 + distance). Failures are {@link VicinalException}s.
 */
public final class VicinalVectorStore extends AbstractObservationVectorStore {
  /** The collection of a store that names none. */
  public static final String DEFAULT_COLLECTION = "vector_store";

  private final VectorDatabase database;
  private final String collection;
  private final DocumentStore documents;

  private VicinalVectorStore(Builder builder, DocumentStore documents) {
    super(builder);
    this.database = builder.database;
    this.collection = builder.collection;
    this.documents = documents;
  }

  /** Starts to build a store. The caller closes the database when it no longer uses the store. */
  public static Builder builder(VectorDatabase database, EmbeddingModel embeddingModel) {
    return new Builder(database, embeddingModel);
  }

  @Override
  public void doAdd(List<Document> added) {
    if (added.isEmpty()) {
      return;
    }
    List<float[]> vectors =
        embeddingModel.embed(added, EmbeddingOptions.builder().build(), batchingStrategy);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < added.size(); i++) {
      entries.add(entry(added.get(i), vectors.get(i)));
    }
    documents.add(entries);
  }

  @Override
  protected boolean supportsUpsert() {
    return true;
  }

  @Override
  protected void doUpsert(List<EmbeddedDocument> embedded) {
    documents.add(embedded.stream().map(each -> entry(each.document(), each.embedding())).toList());
  }

  @Override
  public void doDelete(List<String> ids) {
    documents.delete(ids);
  }

  @Override
  protected void doDelete(Filter.Expression filter) {
    documents.deleteWhere(SpringFilters.convert(filter));
  }

  @Override
  public List<Document> doSimilaritySearch(SearchRequest request) {
    return doSimilaritySearch(embeddingModel.embed(request.getQuery()), request);
  }

  @Override
  protected boolean supportsQueryEmbeddingSearch() {
    return true;
  }

  @Override
  protected List<Document> doSimilaritySearch(float[] query, SearchRequest request) {
    double threshold = request.getSimilarityThreshold();
    // A similarity can be negative, and the threshold 0 means that there is none.
    boolean acceptsAll = threshold == SearchRequest.SIMILARITY_THRESHOLD_ACCEPT_ALL;
    return documents
        .search(
            DenseVector.of(query),
            request.getTopK(),
            Optional.ofNullable(request.getFilterExpression()).map(SpringFilters::convert))
        .stream()
        .filter(hit -> acceptsAll || hit.similarity() >= threshold)
        .map(VicinalVectorStore::document)
        .toList();
  }

  @Override
  public VectorStoreObservationContext.Builder createObservationContextBuilder(String operation) {
    return VectorStoreObservationContext.builder("vicinal", operation).collectionName(collection);
  }

  /** Returns the store's {@link VectorDatabase}. */
  @Override
  @SuppressWarnings("unchecked") // The interface lets the caller name the type.
  public <T> Optional<T> getNativeClient() {
    return Optional.of((T) database);
  }

  private static Entry entry(Document document, float[] vector) {
    return new Entry(
        document.getId(), document.getText(), document.getMetadata(), DenseVector.of(vector));
  }

  private static Document document(Hit hit) {
    Map<String, Object> metadata = new HashMap<>(hit.metadata());
    // A document's own value is kept, because the score tells the same as the distance.
    metadata.putIfAbsent(DocumentMetadata.DISTANCE.value(), hit.distance());
    return Document.builder()
        .id(hit.id())
        .text(Objects.requireNonNullElse(hit.text(), ""))
        .metadata(metadata)
        .score(hit.similarity())
        .build();
  }

  /** Collects the settings of a store. */
  public static final class Builder extends AbstractVectorStoreBuilder<Builder> {
    private static final String REMEDY =
        "create it, or set spring.ai.vectorstore.vicinal.initialize-schema=true"
            + " (in a builder, initializeSchema(true))";

    private final VectorDatabase database;
    private String collection = DEFAULT_COLLECTION;
    private String textColumn = StoreLayout.TEXT;
    private Optional<String> vectorColumn = Optional.empty();
    private Optional<Metric> metric = Optional.empty();
    private boolean initializeSchema;

    private Builder(VectorDatabase database, EmbeddingModel embeddingModel) {
      super(embeddingModel);
      this.database = Objects.requireNonNull(database, "database");
    }

    /** Names the collection. The default is {@value VicinalVectorStore#DEFAULT_COLLECTION}. */
    public Builder collectionName(String name) {
      collection = Objects.requireNonNull(name, "name");
      return this;
    }

    /** Names the column that holds a document's text. The default is {@code text}. */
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
     * Lets the first write create the collection. By default, the store's calls fail with {@link
     * ErrorCode#UNKNOWN_COLLECTION} while there is no collection.
     */
    public Builder initializeSchema(boolean value) {
      initializeSchema = value;
      return this;
    }

    /**
     * Builds the store.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the collection exists and
     *     lacks one of the columns, or has another metric
     */
    @Override
    public VicinalVectorStore build() {
      StoreLayout layout = new StoreLayout(collection, textColumn, vectorColumn, metric);
      return new VicinalVectorStore(
          this,
          initializeSchema
              ? DocumentStore.creating(database, layout)
              : DocumentStore.existing(database, layout, REMEDY));
    }
  }
}
