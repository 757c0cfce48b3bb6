package io.vicinal.flink.table;

import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.factories.CatalogFactory;
import org.apache.flink.table.factories.FactoryUtil;

/** Catalogs with {@code 'type' = 'vicinal'}. Found by Flink. */
public final class VicinalCatalogFactory implements CatalogFactory {
  /** Called by Flink's service loader. */
  public VicinalCatalogFactory() {}

  @Override
  public String factoryIdentifier() {
    return VicinalTableFactory.IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return Set.of(VicinalTableOptions.URI);
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    return Set.of(VicinalTableOptions.API_KEY, SparseColumns.OPTION);
  }

  @Override
  public Catalog createCatalog(Context context) {
    return DeferredRefusal.catalog(context, () -> catalog(context));
  }

  private Catalog catalog(Context context) {
    FactoryUtil.CatalogFactoryHelper helper = FactoryUtil.createCatalogFactoryHelper(this, context);
    helper.validate();
    return new VicinalCatalog(
        context.getName(),
        helper.getOptions().get(VicinalTableOptions.URI),
        helper.getOptions().get(VicinalTableOptions.API_KEY),
        helper.getOptions().get(SparseColumns.OPTION));
  }
}
