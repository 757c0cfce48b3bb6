package io.vicinal.flink.search;

import io.vicinal.flink.functions.InsertOnlyTask;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.config.VectorSearchRuntimeConfigOptions;
import org.apache.flink.table.connector.source.VectorSearchTableSource.VectorSearchContext;
import org.apache.flink.table.connector.source.search.AsyncVectorSearchFunctionProvider;
import org.apache.flink.table.connector.source.search.VectorSearchFunctionProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.AsyncVectorSearchFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.VectorSearchFunction;

/** Both functions behind {@code VECTOR_SEARCH}; the planner takes one. */
public final class SearchProvider
    implements VectorSearchFunctionProvider, AsyncVectorSearchFunctionProvider {
  private static final List<String> KEYS_OF_FLINK =
      List.of(
          VectorSearchRuntimeConfigOptions.ASYNC.key(),
          VectorSearchRuntimeConfigOptions.ASYNC_MAX_CONCURRENT_OPERATIONS.key(),
          VectorSearchRuntimeConfigOptions.ASYNC_OUTPUT_MODE.key(),
          VectorSearchRuntimeConfigOptions.ASYNC_TIMEOUT.key());

  private final LookupExecutor<SearchArguments, ?> executor;

  private SearchProvider(LookupExecutor<SearchArguments, ?> executor) {
    this.executor = executor;
  }

  /**
   * For one call of {@code VECTOR_SEARCH} on a table.
   *
   * @throws ValidationException if its map has a key that is unknown, or a value that is wrong
   */
  public static SearchProvider of(JoinedTable table, VectorSearchContext call) {
    String field = table.rows().columns().get(call.getSearchColumns()[0][0]).name();
    SearchConfig config = SearchConfig.of(call.runtimeConfig().toMap(), KEYS_OF_FLINK);
    return new SearchProvider(NeighborLookup.of(table, field, config));
  }

  @Override
  public VectorSearchFunction createVectorSearchFunction() {
    return new Blocking(executor);
  }

  @Override
  public AsyncVectorSearchFunction createAsyncVectorSearchFunction() {
    return new Batching(executor);
  }

  private static SearchArguments arguments(int k, RowData query) {
    return new SearchArguments(k, query.getArray(0), null, List.of());
  }

  /** Waits for the neighbours of each row. */
  public static final class Blocking extends VectorSearchFunction {
    private static final long serialVersionUID = 1L;

    private final LookupExecutor<SearchArguments, ?> executor;

    private Blocking(LookupExecutor<SearchArguments, ?> executor) {
      this.executor = executor;
    }

    @Override
    public void open(FunctionContext context) throws InterruptedException {
      InsertOnlyTask.mark();
      executor.open(context);
    }

    @Override
    public Collection<RowData> vectorSearch(int k, RowData query) throws IOException {
      return executor.ask(arguments(k, query));
    }

    @Override
    public void close() throws InterruptedException {
      executor.close();
    }
  }

  /** Searches together for the rows that wait together. */
  public static final class Batching extends AsyncVectorSearchFunction {
    private static final long serialVersionUID = 1L;

    private final LookupExecutor<SearchArguments, ?> executor;

    private Batching(LookupExecutor<SearchArguments, ?> executor) {
      this.executor = executor;
    }

    @Override
    public void open(FunctionContext context) throws InterruptedException {
      InsertOnlyTask.mark();
      executor.open(context);
    }

    @Override
    public CompletableFuture<Collection<RowData>> asyncVectorSearch(int k, RowData query) {
      return executor.askForLater(arguments(k, query));
    }

    @Override
    public void close() throws InterruptedException {
      executor.close();
    }
  }
}
