package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.columns.DocumentTables;
import io.vicinal.flink.columns.KeyNames;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.TableBinding;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.TableColumns.Column;
import io.vicinal.flink.columns.VectorOptions;
import io.vicinal.flink.connection.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tables with {@code 'connector' = 'vicinal'}. Found by Flink.
 *
 * <p>A table is checked against its collection when a statement is planned, if the node answers
 * then, and in any case when the job starts.
 */
public final class VicinalTableFactory
    implements DynamicTableSinkFactory, DynamicTableSourceFactory {
  private static final Logger LOG = LoggerFactory.getLogger(VicinalTableFactory.class);

  /** The value of {@code 'connector'}. */
  public static final String IDENTIFIER = "vicinal";

  /** Called by Flink's service loader. */
  public VicinalTableFactory() {}

  @Override
  public String factoryIdentifier() {
    return IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return VicinalTableOptions.set(VicinalTableOptions.REQUIRED);
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    Set<ConfigOption<?>> options = new HashSet<>(VicinalTableOptions.OPTIONAL);
    options.addAll(ScanOptions.ALL);
    options.addAll(JoinOptions.ALL);
    return options;
  }

  @Override
  public DynamicTableSource createDynamicTableSource(Context context) {
    return DeferredRefusal.source(context, () -> source(context));
  }

  private DynamicTableSource source(Context context) {
    ReadableConfig options = options(context);
    TableColumns table = columns(context.getCatalogTable());
    Target target = target(options, null);
    Optional<CollectionSchema> schema =
        PlannedCollection.find(target).map(PlannedCollection::schema);
    checkProperties(context, schema);
    if (schema.filter(found -> DocumentTables.isOfDocuments(table.key(), found)).isPresent()) {
      throw new ValidationException(
          ("Cannot read documents with the key %s, as collection '%s' keeps only their chunks;"
                  + " expected a table with the primary key %s")
              .formatted(table.key(), target.collection(), schema.get().key().names()));
    }
    Optional<CollectionSchema> read =
        schema.map(found -> snapshotSchema(target, options).orElse(found));
    read.ifPresent(found -> TableBinding.of(table, found));
    return new VicinalTableSource(target, options, table, read);
  }

  /** A snapshot has the names and types that it was made with. The job reports a missing one. */
  private static Optional<CollectionSchema> snapshotSchema(Target target, ReadableConfig options) {
    Optional<String> snapshot = options.getOptional(ScanOptions.SNAPSHOT);
    if (snapshot.isEmpty() || options.get(ScanOptions.MODE) == ScanOptions.Mode.CHANGELOG) {
      return Optional.empty();
    }
    try {
      String name = new SnapshotAddress(target.collection(), snapshot.get()).toString();
      return Optional.of(
          PlannedCollection.ask(target, database -> database.collection(name).schema()));
    } catch (VicinalException e) {
      LOG.warn("the snapshot is checked when the job starts, as now {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** Leaves the options that may be properties of the collection to {@link #checkProperties}. */
  private ReadableConfig options(Context context) {
    return validate(context, context.getCatalogTable().getOptions().keySet());
  }

  /**
   * A table of the catalog, and one {@code LIKE} it, has the collection's properties as options.
   */
  private void checkProperties(Context context, Optional<CollectionSchema> schema) {
    validate(context, schema.map(found -> found.layout().properties().keySet()).orElse(Set.of()));
    schema.ifPresent(found -> IdleOptions.check(context.getCatalogTable().getOptions(), found));
  }

  private ReadableConfig validate(Context context, Set<String> properties) {
    FactoryUtil.TableFactoryHelper helper = FactoryUtil.createTableFactoryHelper(this, context);
    helper.validateExcept(
        Stream.concat(
                Stream.of(VectorOptions.PREFIX, TableProperties.PREFIX),
                properties.stream().filter(TableProperties::isForeign))
            .toArray(String[]::new));
    return helper.getOptions();
  }

  static Target target(ReadableConfig options, @Nullable CollectionSchema absent) {
    String collection = options.get(VicinalTableOptions.COLLECTION);
    try {
      return Target.of(
          options.get(VicinalTableOptions.URI),
          options.get(VicinalTableOptions.API_KEY),
          collection,
          absent == null ? null : CollectionSpec.of(collection, absent));
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }

  @Override
  public DynamicTableSink createDynamicTableSink(Context context) {
    return DeferredRefusal.sink(context, () -> sink(context));
  }

  private DynamicTableSink sink(Context context) {
    ReadableConfig options = options(context);
    DependentOptions.OF_TRANSACTIONS.check(options);
    DependentOptions.OF_DEAD_LETTERS.check(options);
    DependentOptions.OF_VERSIONED_DELETES.check(options);
    TableColumns table = columns(context.getCatalogTable());
    CollectionSchema absent =
        options.get(VicinalTableOptions.CREATE_COLLECTION)
            ? NewCollection.ofSink(context.getCatalogTable())
            : null;
    Optional<PlannedCollection> present = PlannedCollection.find(target(options, absent));
    checkProperties(context, present.map(PlannedCollection::schema));
    return new VicinalTableSink(
        options,
        table,
        context.getCatalogTable().getResolvedSchema(),
        absent,
        present,
        context.getConfiguration());
  }

  static TableColumns columns(ResolvedCatalogTable table) {
    DataType physical = table.getResolvedSchema().toPhysicalRowDataType();
    List<Column> columns = new ArrayList<>();
    for (RowType.RowField field : ((RowType) physical.getLogicalType()).getFields()) {
      columns.add(new Column(field.getName(), field.getType()));
    }
    return new TableColumns(
        columns,
        key(table, DataType.getFieldNames(physical)),
        VectorOptions.parse(table.getOptions()));
  }

  private static List<String> key(ResolvedCatalogTable table, List<String> columns) {
    Optional<String> option =
        Optional.ofNullable(table.getOptions().get(VicinalTableOptions.PRIMARY_KEY.key()));
    Optional<List<String>> declared =
        table.getResolvedSchema().getPrimaryKey().map(UniqueConstraint::getColumns);
    if (declared.isEmpty()) {
      return KeyNames.resolve(option, columns);
    }
    if (option.isPresent() && !KeyNames.resolve(option, columns).equals(declared.get())) {
      throw Misfits.of(
          "PRIMARY KEY %s and '%s' = '%s'; expected one of them"
              .formatted(declared.get(), VicinalTableOptions.PRIMARY_KEY.key(), option.get()));
    }
    return declared.get();
  }
}
