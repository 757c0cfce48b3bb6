package io.vicinal.flink.functions;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.flink.table.catalog.CatalogFunction;
import org.apache.flink.table.catalog.CatalogFunctionImpl;
import org.apache.flink.table.factories.FunctionDefinitionFactory;
import org.apache.flink.table.functions.FunctionDefinition;
import org.jspecify.annotations.Nullable;

/** The functions of a catalog, which get its address and its key. */
public final class EmbedFunctions implements FunctionDefinitionFactory {
  /** As SQL names them. */
  public static final List<String> NAMES =
      List.of("embed", "embed_async", "embed_query", "embed_query_async");

  private final String uri;
  private final @Nullable String apiKey;

  /** The functions of the catalog of that node. */
  public EmbedFunctions(String uri, @Nullable String apiKey) {
    this.uri = uri;
    this.apiKey = apiKey;
  }

  /** The function of a name in any letter case. */
  public static Optional<CatalogFunction> find(String name) {
    return NAMES.stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .map(found -> found.endsWith("_async") ? AsyncEmbed.class.getName() : Embed.class.getName())
        .map(CatalogFunctionImpl::new);
  }

  @Override
  public FunctionDefinition createFunctionDefinition(
      String name, CatalogFunction function, Context context) {
    boolean queries = name.toLowerCase(Locale.ROOT).startsWith("embed_query");
    Embedders embedders = new Embedders(uri, apiKey, queries);
    return function.getClassName().equals(Embed.class.getName())
        ? new Embed(embedders)
        : new AsyncEmbed(embedders);
  }
}
