package io.vicinal.flink.search;

import java.io.Serializable;
import java.util.Objects;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.SpecializedFunction.SpecializedContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeStrategies;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link VicinalSearch} in a statement. For the task's thread.
 *
 * <p>It learns its map from the first row. The planner shows the map when it validates the call,
 * but moves it out of an asynchronous one before it makes the function for that.
 */
final class SearchCallSite implements Serializable {
  private static final long serialVersionUID = 1L;

  /** A setting of the session: what is in the map shows in plans, and in names of operators. */
  private static final ConfigOption<String> API_KEY =
      ConfigOptions.key("vicinal.api-key").stringType().noDefaultValue();

  private final DataType result;
  private final QueryShape shape;
  private final @Nullable String apiKey;
  private transient @Nullable FunctionContext context;
  private transient @Nullable LookupExecutor<SearchArguments, ?> executor;

  SearchCallSite(SpecializedContext call) {
    this.result = call.getCallContext().getOutputDataType().orElseThrow().bridgedTo(RowData.class);
    this.shape = QueryShape.of(call.getCallContext());
    this.apiKey = call.getConfiguration().get(API_KEY);
  }

  TypeInference typeInference() {
    return SearchSignature.typeInference(TypeStrategies.explicit(result));
  }

  void open(FunctionContext opened) {
    context = opened;
  }

  /** What searches for a row with these arguments. */
  LookupExecutor<SearchArguments, ?> executor(@Nullable Object[] row) throws InterruptedException {
    if (executor != null) {
      return executor;
    }
    LookupExecutor<SearchArguments, ?> first =
        SearchSignature.executor(
            SearchSignature.map(row), shape, SearchSignature.rows(result), apiKey);
    try {
      first.open(Objects.requireNonNull(context, "asked before open"));
    } catch (InterruptedException | RuntimeException e) {
      first.close();
      throw e;
    }
    executor = first;
    return first;
  }

  SearchArguments arguments(@Nullable Object[] row) {
    return SearchSignature.arguments(row, shape);
  }

  void close() throws InterruptedException {
    if (executor != null) {
      executor.close();
    }
  }
}
