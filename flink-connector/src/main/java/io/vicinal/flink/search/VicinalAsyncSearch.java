package io.vicinal.flink.search;

import io.vicinal.flink.compat.FlinkRelease;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.AsyncTableFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.util.concurrent.FutureUtils;
import org.jspecify.annotations.Nullable;

/**
 * As {@link VicinalSearch}, searching together for the rows that wait together. For streaming mode
 * and inner joins only: Flink drops a row for which an asynchronous table function has no result,
 * whatever the join.
 */
public final class VicinalAsyncSearch extends AsyncTableFunction<RowData>
    implements SpecializedFunction {
  private static final long serialVersionUID = 1L;

  /** None in the function that is registered, of which the planner makes one for each call. */
  private final @Nullable SearchCallSite site;

  /** Called by Flink. */
  public VicinalAsyncSearch() {
    this(null);
    if (!FlinkRelease.running().isAtLeast(2, 2)) {
      throw new ValidationException(
          "VicinalAsyncSearch needs Flink 2.2 or later; use " + VicinalSearch.class.getName());
    }
  }

  private VicinalAsyncSearch(@Nullable SearchCallSite site) {
    this.site = site;
  }

  @Override
  public TypeInference getTypeInference(DataTypeFactory types) {
    return site == null ? SearchSignature.typeInference() : site.typeInference();
  }

  @Override
  public UserDefinedFunction specialize(SpecializedContext context) {
    return new VicinalAsyncSearch(new SearchCallSite(context));
  }

  /** The same vector has other neighbours after a write. */
  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public void open(FunctionContext context) {
    site().open(context);
  }

  /** Called by Flink for each row. */
  public void eval(CompletableFuture<Collection<RowData>> result, @Nullable Object... arguments)
      throws InterruptedException {
    FutureUtils.forward(
        site().executor(arguments).askForLater(site().arguments(arguments)), result);
  }

  @Override
  public void close() throws InterruptedException {
    site().close();
  }

  private SearchCallSite site() {
    return Objects.requireNonNull(site, "the planner has not specialized the function");
  }
}
