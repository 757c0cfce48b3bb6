package io.vicinal.flink.table;

import io.vicinal.api.CollectionSpec;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;

/**
 * Makes the sinks of a {@link VicinalCatalog}. Its tables name their connector; one that does not
 * is yet to be created, by a statement that Flink runs atomically.
 *
 * @param address the options by which a job finds the node
 */
record CatalogSinks(Map<String, String> address, SparseColumns sparse)
    implements DynamicTableSinkFactory {
  @Override
  public DynamicTableSink createDynamicTableSink(Context context) {
    ResolvedCatalogTable table = context.getCatalogTable();
    String connector = table.getOptions().get(FactoryUtil.CONNECTOR.key());
    if (VicinalTableFactory.IDENTIFIER.equals(connector)) {
      return new VicinalTableFactory().createDynamicTableSink(context);
    }
    if (connector != null || context.isTemporary()) {
      return FactoryUtil.createDynamicTableSink(
          null,
          context.getObjectIdentifier(),
          table,
          context.getEnrichmentOptions(),
          context.getConfiguration(),
          context.getClassLoader(),
          context.isTemporary());
    }
    CollectionSpec spec =
        NewCollection.of(context.getObjectIdentifier().getObjectName(), table, sparse);
    return new CreatingSink(address, table, spec, context.getConfiguration());
  }

  @Override
  public String factoryIdentifier() {
    return VicinalTableFactory.IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return Set.of();
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    return Set.of();
  }

  /** Without the options, among which is a key. */
  @Override
  public String toString() {
    return factoryIdentifier();
  }
}
