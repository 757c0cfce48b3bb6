package io.vicinal.flink.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Printable;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.flink.columns.RecordRows;
import io.vicinal.flink.search.SearchConfig.InvalidQueries;
import io.vicinal.protocol.NearestQuery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.utils.JoinedRowData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the neighbors of a vector, of a text or of both: rows of the table and their distances,
 * nearest first.
 */
final class NeighborLookup implements Lookup<SearchArguments, NeighborLookup.Search> {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(NeighborLookup.class);

  /** Of the queries that a subtask skips, so many are logged. */
  private static final int MOST_LOGGED = 10;

  private final JoinedTable table;

  /** The vector field; in a keyword search, the text field. */
  private final String field;

  private final @Nullable TextSearch texts;
  private final SearchConfig config;
  private transient @Nullable Opened opened;

  record Search(int k, NearestQuery query) {}

  private record Opened(
      CollectionSchema schema,
      RecordRows rows,
      ElementType declared,
      SearchRequest request,
      Counter skipped) {}

  private NeighborLookup(
      JoinedTable table, String field, @Nullable TextSearch texts, SearchConfig config) {
    this.texts = texts;
    this.table = table;
    this.field = field;
    this.config = config;
  }

  /** Searches a vector field of a table. */
  static LookupExecutor<SearchArguments, ?> of(
      JoinedTable table, String field, SearchConfig config) {
    return of(table, field, null, config);
  }

  /** Searches for texts too, or for them alone, unless {@code texts} is null. */
  static LookupExecutor<SearchArguments, ?> of(
      JoinedTable table, String field, @Nullable TextSearch texts, SearchConfig config) {
    JoinedTable pinned = config.snapshot().map(table::at).orElse(table);
    return new LookupExecutor<>(
        pinned.target(), config.patience(), new NeighborLookup(pinned, field, texts, config));
  }

  @Override
  public void open(CollectionSchema schema, MetricGroup metrics) {
    RecordRows rows = table.rows().open(schema);
    ElementType declared =
        table.rows().columns().stream()
            .filter(column -> column.name().equals(field))
            .flatMap(column -> ColumnTypes.components(column.type()).stream())
            .findFirst()
            .orElse(ElementType.FLOAT32);
    SearchRequest request =
        config.request(field, table.parsedFilter()).returning(rows.projection());
    if (searchesVectors()) {
      VectorField unused = schema.vectorField(field);
    }
    if (texts != null) {
      texts.check(schema, request);
    }
    request.filter().ifPresent(filter -> FilterBinding.bind(filter, schema));
    opened = new Opened(schema, rows, declared, request, metrics.counter("numInvalidQueries"));
  }

  private boolean searchesVectors() {
    return texts == null || texts.searchesVectors();
  }

  @Override
  public Optional<Search> request(SearchArguments row) {
    if (row.values().stream().anyMatch(Objects::isNull)) {
      return Optional.empty();
    }
    try {
      String text = TextSearch.checked(row.text());
      ArrayData components = row.vector();
      if (texts == null ? components == null : !texts.accepts(text, components)) {
        return Optional.empty();
      }
      DenseVector vector = components == null ? DenseVector.of() : vector(components);
      return Optional.of(new Search(row.k(), new NearestQuery(vector, filter(row), text)));
    } catch (VicinalException e) {
      skip(e);
      return Optional.empty();
    }
  }

  private DenseVector vector(ArrayData components) {
    DenseVector vector = QueryArrays.vector(components, opened().declared(), field);
    opened().schema().vectorField(field).check(vector, "query");
    return vector;
  }

  private @Nullable String filter(SearchArguments row) {
    if (row.filter() == null) {
      return null;
    }
    // Read again as the node will: only then do the values have the classes of literals.
    String text = FilterText.toSql(FilterParser.parse(row.filter(), List.copyOf(row.values())));
    FilterBinding.bind(FilterParser.parse(text), opened().schema());
    return text;
  }

  /** On the task's thread, and on that of the batches. */
  private synchronized void skip(VicinalException invalid) {
    if (config.invalidQueries() == InvalidQueries.FAIL) {
      throw invalid;
    }
    Counter skipped = opened().skipped();
    skipped.inc();
    if (skipped.getCount() <= MOST_LOGGED) {
      LOG.warn("a row gets no neighbours in {}: {}", table.target(), invalid.getMessage());
    }
  }

  /** A batch would not speed up the model, and its retry would score every row again. */
  @Override
  public int batchSize() {
    return texts != null && texts.rerank() != null ? 1 : Lookup.super.batchSize();
  }

  @Override
  public List<Collection<RowData>> execute(RemoteCollection collection, List<Search> searches) {
    opened().rows().requireReadable(collection.schema());
    SearchRequest request = opened().request().withK(searches.get(0).k());
    List<NearestQuery> queries = searches.stream().map(Search::query).toList();
    List<List<Neighbor>> found =
        texts == null
            ? collection.searchEachFiltered(request, queries).stream()
                .map(SearchResult::neighbors)
                .toList()
            : match(some -> texts.run(collection, request, some), queries);
    if (searchesVectors()) {
      requireSameModel(collection);
    }
    return found.stream().map(this::rows).toList();
  }

  /**
   * Only the node can tell that a text has too many tokens, and it then refuses the whole batch. So
   * a refused batch is halved until the text is alone.
   */
  private List<List<Neighbor>> match(
      Function<List<NearestQuery>, List<List<Neighbor>>> search, List<NearestQuery> queries) {
    try {
      return search.apply(queries);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT
          || config.invalidQueries() == InvalidQueries.FAIL) {
        throw e;
      }
      if (queries.size() > 1) {
        int half = queries.size() / 2;
        List<List<Neighbor>> found = new ArrayList<>(match(search, queries.subList(0, half)));
        found.addAll(match(search, queries.subList(half, queries.size())));
        return Collections.unmodifiableList(found);
      }
      // Throws if the fault is not the text's, so that no row would find anything.
      List<List<Neighbor>> unused =
          search.apply(List.of(new NearestQuery(queries.get(0).vector(), null, "a")));
      skip(e);
      return List.of(List.of());
    }
  }

  /**
   * Searches follow an alias, but {@code embed_query} checks its field's model only when the job
   * starts. Asking after the search leaves no moment in which a switch goes unseen.
   */
  private void requireSameModel(RemoteCollection collection) {
    VectorField searched = opened().schema().vectorField(field);
    Optional<String> former = EmbeddingModel.nameIn(opened().schema(), searched.name());
    if (former.isEmpty()) {
      return;
    }
    String present =
        EmbeddingModel.nameIn(collection.currentSchema(), searched.name()).orElse(former.get());
    if (!new EmbeddingModel(former.get(), searched.dimension()).isNamed(present)) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          Printable.of(
              ("Cannot search %s: its vector field '%s' has model '%s' now, and had '%s' when the"
                      + " job started. Start the job again with queries of the new model")
                  .formatted(table.target(), searched.name(), present, former.get())));
    }
  }

  private Collection<RowData> rows(List<Neighbor> neighbors) {
    return neighbors.stream().map(this::row).toList();
  }

  private RowData row(Neighbor neighbor) {
    return new JoinedRowData(
        opened().rows().read(neighbor.record()), GenericRowData.of((double) neighbor.distance()));
  }

  private Opened opened() {
    return Objects.requireNonNull(opened, "asked before open");
  }
}
