package io.vicinal.stores;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.RemoteDatabase;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Adds, searches and deletes the documents of one collection. Thread safe.
 *
 * <p>Each call reads the collection's schema again. With a cached schema, a filter would miss the
 * values that another writer has put into a new column.
 */
public final class DocumentStore {
  /** A delete decides by what it reads, so it must see every acknowledged write. */
  private static final ReadOptions LATEST = ReadOptions.of(ReadLevel.LINEARIZABLE);

  private final VectorDatabase database;
  private final StoreLayout layout;
  private final Optional<String> remedyIfAbsent;

  private DocumentStore(
      VectorDatabase database, StoreLayout layout, Optional<String> remedyIfAbsent) {
    this.database = database;
    this.layout = layout;
    this.remedyIfAbsent = remedyIfAbsent;
  }

  /**
   * Opens a store whose first write creates the collection. Until then, the store is empty.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the collection exists and
   *     does not fit the layout
   */
  public static DocumentStore creating(VectorDatabase database, StoreLayout layout) {
    return new DocumentStore(database, layout, Optional.empty()).checked();
  }

  /**
   * Opens a store as {@link #creating} does, but its calls fail while there is no collection.
   *
   * @param remedy ends the message of that failure
   */
  public static DocumentStore existing(VectorDatabase database, StoreLayout layout, String remedy) {
    return new DocumentStore(database, layout, Optional.of(remedy)).checked();
  }

  private DocumentStore checked() {
    Optional<DocumentTable> unused = find(ReadOptions.DEFAULT);
    return this;
  }

  /**
   * Inserts or replaces documents. If one of them is invalid, none is written.
   *
   * @return their ids as searches will return them
   */
  public List<String> add(List<Entry> entries) {
    if (entries.isEmpty()) {
      return List.of();
    }
    DocumentTable table =
        open(ReadOptions.DEFAULT).orElseGet(() -> create(entries.get(0).vector().dimension()));
    List<VectorRecord> records = entries.stream().map(table::record).toList();
    table.collection().upsert(records);
    return records.stream().map(record -> record.id().toString()).toList();
  }

  /** Returns the nearest documents that match a filter, without their vectors. */
  public List<Hit> search(DenseVector query, int k, Optional<MetadataFilter> filter) {
    return nearest(query, k, filter, table -> Projection.ATTRIBUTES);
  }

  /** Returns what {@link #search} does, with the vectors. */
  public List<Hit> searchWithVectors(DenseVector query, int k, Optional<MetadataFilter> filter) {
    return nearest(query, k, filter, DocumentTable::withVector);
  }

  private List<Hit> nearest(
      DenseVector query,
      int k,
      Optional<MetadataFilter> filter,
      Function<DocumentTable, Projection> projection) {
    Optional<DocumentTable> opened = open(ReadOptions.DEFAULT);
    if (opened.isEmpty()) {
      return List.of();
    }
    DocumentTable table = opened.get();
    SearchRequest request =
        SearchRequest.nearest(table.vectorColumn(), query, k).returning(projection.apply(table));
    if (filter.isPresent()) {
      request = request.where(new FilterTranslator(table).translate(filter.get()).matches());
    }
    return table.collection().search(request).neighbors().stream().map(table::hit).toList();
  }

  /**
   * Deletes the documents that have these ids.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if a plain id belongs to documents
   *     of several tenants; nothing is deleted then
   */
  public void delete(Collection<String> ids) {
    if (!ids.isEmpty()) {
      open(LATEST).ifPresent(table -> table.collection().delete(table.ids().resolve(ids)));
    }
  }

  /**
   * Deletes the documents that match a filter.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_FILTER} if a document matches only because a
   *     value has another type, or by a {@link MetadataFilter.Presumed}; nothing is deleted then
   */
  public void deleteWhere(MetadataFilter filter) {
    open(LATEST)
        .ifPresent(table -> {
          FilterTranslator translator = new FilterTranslator(table);
          Translation translation = translator.translate(filter);
          if (!translation.isCertain()) {
            refuseAny(table, translation.doubtful(), translator.keys());
          }
          table.collection().deleteWhere(translation.certainlyTrue());
        });
  }

  /** Deletes all documents, and keeps the collection. */
  public void deleteAll() {
    open(LATEST)
        .ifPresent(table -> table.collection().deleteWhere(new Filter.Not(table.nothing())));
  }

  private static void refuseAny(DocumentTable table, Filter doubtful, Set<String> keys) {
    ScanRequest first = ScanRequest.ALL.where(doubtful).returning(Projection.ATTRIBUTES).limit(1);
    try (RecordCursor records = table.collection().scan(first)) {
      if (!records.hasNext()) {
        return;
      }
      VectorRecord record = records.next();
      Map<String, Object> metadata = table.metadata(record);
      Map<String, Object> tested = new LinkedHashMap<>();
      for (String key : keys) {
        String holder = metadata.containsKey(key) ? key : key.split("\\.", -1)[0];
        tested.put(holder, metadata.get(holder));
      }
      throw new VicinalException(
          ErrorCode.INVALID_FILTER,
          "Cannot delete by this filter: document '%s' with the metadata %s matches only because a"
                  .formatted(record.id(), PlainJson.write(tested))
              + " value is missing or has another type than in the filter. Nothing was deleted."
              + " Add a test for null, list the values of both types in one IN, or delete by id");
    }
  }

  private Optional<DocumentTable> open(ReadOptions options) {
    Optional<DocumentTable> table = find(options);
    if (table.isEmpty() && remedyIfAbsent.isPresent()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "Cannot find collection '%s'; %s".formatted(layout.collection(), remedyIfAbsent.get()));
    }
    return table;
  }

  private Optional<DocumentTable> find(ReadOptions options) {
    try {
      return Optional.of(new DocumentTable(collection(options), layout));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private VectorCollection collection(ReadOptions options) {
    // This form asks no shard, so a tenant's search does not depend on other tenants' shards.
    return database instanceof RemoteDatabase remote
        ? remote.collection(layout.collection(), options)
        : database.collection(layout.collection()).reading(options);
  }

  private DocumentTable create(int dimension) {
    try {
      return new DocumentTable(database.createCollection(layout.spec(dimension)), layout);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.COLLECTION_EXISTS) {
        throw e;
      }
      // Another writer has just created it.
      return new DocumentTable(collection(ReadOptions.DEFAULT), layout);
    }
  }
}
