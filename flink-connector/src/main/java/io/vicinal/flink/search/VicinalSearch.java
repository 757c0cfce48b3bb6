package io.vicinal.flink.search;

import java.io.IOException;
import java.util.Objects;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.inference.TypeInference;
import org.jspecify.annotations.Nullable;

/**
 * A table function of SQL that searches as {@code VECTOR_SEARCH} does, and takes a filter for each
 * row, which that cannot (decision 0076).
 *
 * <pre>{@code
 * SELECT * FROM queries AS q, LATERAL TABLE(vicinal_search(
 *   MAP['uri', 'grpc://vicinal:8741', 'collection', 'products',
 *       'field', 'embedding', 'columns', 'sku STRING, price DOUBLE'],
 *   q.embedding, 10, 'shop = ? AND price <= ?', q.shop, q.budget))
 * }</pre>
 *
 * <p>The arguments are a map of literals (or a JSON object in a string, which Flink 1.20 needs),
 * the query, k, and, if wanted, a filter and the values of its question marks. The query is a
 * vector, a text for a keyword or hybrid search, or a text and a vector. A result has the columns,
 * of which the first is the id, and the distance as {@code score}. docs/flink/search.md has the
 * keys of the map, and what becomes of bad input.
 */
public final class VicinalSearch extends TableFunction<RowData> implements SpecializedFunction {
  private static final long serialVersionUID = 1L;

  /** None in the function that is registered, of which the planner makes one for each call. */
  private final @Nullable SearchCallSite site;

  /** Called by Flink. */
  public VicinalSearch() {
    this(null);
  }

  private VicinalSearch(@Nullable SearchCallSite site) {
    this.site = site;
  }

  @Override
  public TypeInference getTypeInference(DataTypeFactory types) {
    return site == null ? SearchSignature.typeInference() : site.typeInference();
  }

  @Override
  public UserDefinedFunction specialize(SpecializedContext context) {
    return new VicinalSearch(new SearchCallSite(context));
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
  public void eval(@Nullable Object... arguments) throws IOException, InterruptedException {
    site().executor(arguments).ask(site().arguments(arguments)).forEach(this::collect);
  }

  @Override
  public void close() throws InterruptedException {
    site().close();
  }

  private SearchCallSite site() {
    return Objects.requireNonNull(site, "the planner has not specialized the function");
  }
}
