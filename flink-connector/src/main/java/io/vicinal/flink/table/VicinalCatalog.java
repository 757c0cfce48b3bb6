package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.ShortConnection;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.functions.EmbedFunctions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogDatabase;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogFunction;
import org.apache.flink.table.catalog.CatalogPartition;
import org.apache.flink.table.catalog.CatalogPartitionSpec;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.TableChange;
import org.apache.flink.table.catalog.exceptions.CatalogException;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.FunctionNotExistException;
import org.apache.flink.table.catalog.exceptions.PartitionNotExistException;
import org.apache.flink.table.catalog.exceptions.TableAlreadyExistException;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.catalog.exceptions.TableNotPartitionedException;
import org.apache.flink.table.catalog.stats.CatalogColumnStatistics;
import org.apache.flink.table.catalog.stats.CatalogTableStatistics;
import org.apache.flink.table.expressions.Expression;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.FunctionDefinitionFactory;
import org.jspecify.annotations.Nullable;

/**
 * The collections of a node as the tables of one database, {@code default}. It keeps nothing, not
 * even a connection: each call asks the node, and throws a {@link CatalogException} if that fails.
 * Thread safe.
 */
public final class VicinalCatalog implements Catalog {
  private static final String DATABASE = "default";

  private final String name;
  private final ConnectionOptions connection;
  private final EmbedFunctions functions;
  private final SparseColumns sparse;
  private final Map<String, String> tableOptions = new HashMap<>();

  /**
   * A catalog, which asks no node yet.
   *
   * @param name under which it is registered
   * @param uri {@code grpc://host:port}
   * @param apiKey sent with every request, also by the jobs that use its tables; none if null
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of another address
   */
  public VicinalCatalog(String name, String uri, @Nullable String apiKey) {
    this(name, uri, apiKey, SparseColumns.HIDDEN);
  }

  VicinalCatalog(String name, String uri, @Nullable String apiKey, SparseColumns sparse) {
    ConnectionOptions anonymous = ConnectionOptions.of(uri);
    this.name = name;
    this.sparse = sparse;
    this.functions = new EmbedFunctions(uri, apiKey);
    this.connection = apiKey == null ? anonymous : anonymous.withApiKey(apiKey);
    tableOptions.put(FactoryUtil.CONNECTOR.key(), VicinalTableFactory.IDENTIFIER);
    tableOptions.put(VicinalTableOptions.URI.key(), uri);
    if (apiKey != null) {
      tableOptions.put(VicinalTableOptions.API_KEY.key(), apiKey);
    }
  }

  @Override
  public void open() {}

  @Override
  public void close() {}

  @Override
  public Optional<Factory> getFactory() {
    return Optional.of(new CatalogSinks(Map.copyOf(tableOptions), sparse));
  }

  @Override
  public String getDefaultDatabase() {
    return DATABASE;
  }

  @Override
  public List<String> listDatabases() {
    return List.of(DATABASE);
  }

  @Override
  public boolean databaseExists(String database) {
    return database.equals(DATABASE);
  }

  @Override
  public CatalogDatabase getDatabase(String database) throws DatabaseNotExistException {
    requireDatabase(database);
    return new CatalogDatabaseImpl(Map.of(), "the collections at " + connection.uri());
  }

  @Override
  public List<String> listTables(String database) throws DatabaseNotExistException {
    requireDatabase(database);
    return ask(RemoteDatabase::collectionNames);
  }

  @Override
  public boolean tableExists(ObjectPath path) {
    return databaseExists(path.getDatabaseName())
        && ask(database -> Target.exists(database, path.getObjectName()));
  }

  @Override
  public CatalogBaseTable getTable(ObjectPath path) throws TableNotExistException {
    Optional<ObjectPath> chunks = CatalogTables.chunksOf(path);
    return chunks.isPresent()
        ? ask(
            chunks.get(),
            found -> CatalogTables.describeDocuments(found.schema(), address(found), sparse))
        : ask(path, found -> CatalogTables.describe(found.schema(), address(found), sparse));
  }

  /**
   * Refuses {@code FOR SYSTEM_TIME AS OF} a constant, and names the hint that does the same.
   *
   * <p>Flink's logical plan tells scans apart by name, columns and hints. It takes two moments of a
   * table for one, before it looks at {@link CatalogTable#getSnapshot}, and a catalog cannot see
   * whether a job has two.
   */
  @Override
  public CatalogBaseTable getTable(ObjectPath path, long epochMillis) {
    throw new UnsupportedOperationException(
        "catalog '%s' has no FOR SYSTEM_TIME AS OF; expected `%s` /*+ OPTIONS('%s' = '%s') */"
            .formatted(
                name,
                path.getObjectName(),
                ScanOptions.SNAPSHOT.key(),
                Instant.ofEpochMilli(epochMillis)));
  }

  private Map<String, String> address(RemoteCollection collection) {
    Map<String, String> options = new HashMap<>(tableOptions);
    options.put(VicinalTableOptions.COLLECTION.key(), collection.name());
    return options;
  }

  @Override
  public CatalogTableStatistics getTableStatistics(ObjectPath path) throws TableNotExistException {
    if (CatalogTables.chunksOf(path).isPresent()) {
      return CatalogTableStatistics.UNKNOWN;
    }
    CollectionStatistics statistics = ask(path, RemoteCollection::statistics);
    int unknown = -1;
    return new CatalogTableStatistics(statistics.records(), unknown, statistics.bytes(), unknown);
  }

  @Override
  public void createTable(ObjectPath path, CatalogBaseTable table, boolean ignoreIfExists)
      throws DatabaseNotExistException, TableAlreadyExistException {
    requireDatabase(path.getDatabaseName());
    if (!(table instanceof ResolvedCatalogTable resolved)) {
      throw unsupported("keep what is no table");
    }
    if (!tableExists(path)) {
      ask(database ->
          database.createCollection(NewCollection.of(path.getObjectName(), resolved, sparse)));
    } else if (!ignoreIfExists) {
      throw new TableAlreadyExistException(name, path);
    }
  }

  /** Changes columns, comments and the table's properties, all or none. */
  @Override
  public void alterTable(
      ObjectPath path, CatalogBaseTable table, List<TableChange> changes, boolean ignoreIfNotExists)
      throws TableNotExistException {
    if (!tableExists(path)) {
      if (ignoreIfNotExists) {
        return;
      }
      throw new TableNotExistException(name, path);
    }
    String collection = path.getObjectName();
    Function<CollectionSchema, List<SchemaChange>> plan =
        present -> TableChanges.plan(present, changes, table.getComment(), sparse);
    ask(database ->
        TableChanges.keepsColumns(changes)
                && !TableChanges.addsSparseField(
                    plan.apply(database.collection(collection).schema()))
            ? database.alterCollection(
                collection, present -> SchemaChange.applyAll(present, plan.apply(present)))
            : database.updateSchema(collection, plan));
  }

  @Override
  public void renameTable(ObjectPath path, String newName, boolean ignoreIfNotExists)
      throws TableNotExistException, TableAlreadyExistException {
    if (!tableExists(path)) {
      if (ignoreIfNotExists) {
        return;
      }
      throw new TableNotExistException(name, path);
    }
    ObjectPath renamed = new ObjectPath(DATABASE, newName);
    if (tableExists(renamed)) {
      throw new TableAlreadyExistException(name, renamed);
    }
    ask(database -> database.renameCollection(path.getObjectName(), newName));
  }

  /** Drops the collection, with its records and snapshots. */
  @Override
  public void dropTable(ObjectPath path, boolean ignoreIfNotExists) throws TableNotExistException {
    if (tableExists(path)) {
      ask(database -> {
        database.dropCollection(path.getObjectName());
        return path;
      });
    } else if (!ignoreIfNotExists) {
      throw new TableNotExistException(name, path);
    }
  }

  private void requireDatabase(String database) throws DatabaseNotExistException {
    if (!databaseExists(database)) {
      throw new DatabaseNotExistException(name, database);
    }
  }

  private <T> T ask(ObjectPath path, Function<RemoteCollection, T> request)
      throws TableNotExistException {
    if (!tableExists(path)) {
      throw new TableNotExistException(name, path);
    }
    return ask(database -> request.apply(database.collection(path.getObjectName())));
  }

  private <T> T ask(Function<RemoteDatabase, T> request) {
    try {
      return ShortConnection.ask(connection, request);
    } catch (VicinalException e) {
      throw new CatalogException("catalog '" + name + "': " + e.getMessage(), e);
    }
  }

  private UnsupportedOperationException unsupported(String what) {
    return new UnsupportedOperationException(
        "catalog '%s' cannot %s; it lists, creates, alters and drops collections"
            .formatted(name, what));
  }

  @Override
  public List<String> listFunctions(String database) {
    return databaseExists(database) ? EmbedFunctions.NAMES : List.of();
  }

  @Override
  public boolean functionExists(ObjectPath path) {
    return function(path).isPresent();
  }

  @Override
  public CatalogFunction getFunction(ObjectPath path) throws FunctionNotExistException {
    return function(path).orElseThrow(() -> new FunctionNotExistException(name, path));
  }

  private Optional<CatalogFunction> function(ObjectPath path) {
    return EmbedFunctions.find(path.getObjectName())
        .filter(found -> databaseExists(path.getDatabaseName()));
  }

  @Override
  public Optional<FunctionDefinitionFactory> getFunctionDefinitionFactory() {
    return Optional.of(functions);
  }

  // What Flink asks of every catalog, and a node does not have.

  @Override
  public List<String> listViews(String database) {
    return List.of();
  }

  @Override
  public List<CatalogPartitionSpec> listPartitions(ObjectPath path)
      throws TableNotPartitionedException {
    throw new TableNotPartitionedException(name, path);
  }

  @Override
  public List<CatalogPartitionSpec> listPartitions(ObjectPath path, CatalogPartitionSpec spec)
      throws TableNotPartitionedException {
    throw new TableNotPartitionedException(name, path);
  }

  @Override
  public List<CatalogPartitionSpec> listPartitionsByFilter(
      ObjectPath path, List<Expression> filters) throws TableNotPartitionedException {
    throw new TableNotPartitionedException(name, path);
  }

  @Override
  public boolean partitionExists(ObjectPath path, CatalogPartitionSpec spec) {
    return false;
  }

  @Override
  public CatalogPartition getPartition(ObjectPath path, CatalogPartitionSpec spec)
      throws PartitionNotExistException {
    throw new PartitionNotExistException(name, path, spec);
  }

  @Override
  public CatalogColumnStatistics getTableColumnStatistics(ObjectPath path) {
    return CatalogColumnStatistics.UNKNOWN;
  }

  @Override
  public CatalogTableStatistics getPartitionStatistics(ObjectPath path, CatalogPartitionSpec spec) {
    return CatalogTableStatistics.UNKNOWN;
  }

  @Override
  public CatalogColumnStatistics getPartitionColumnStatistics(
      ObjectPath path, CatalogPartitionSpec spec) {
    return CatalogColumnStatistics.UNKNOWN;
  }

  @Override
  public void createDatabase(String database, CatalogDatabase content, boolean lenient) {
    throw unsupported("create a database");
  }

  @Override
  public void alterDatabase(String database, CatalogDatabase content, boolean lenient) {
    throw unsupported("alter a database");
  }

  @Override
  public void dropDatabase(String database, boolean lenient, boolean cascade) {
    throw unsupported("drop a database");
  }

  @Override
  public void alterTable(ObjectPath path, CatalogBaseTable table, boolean lenient) {
    throw unsupported("alter a table without a list of the changes");
  }

  @Override
  public void createPartition(
      ObjectPath path, CatalogPartitionSpec spec, CatalogPartition partition, boolean lenient) {
    throw unsupported("create a partition");
  }

  @Override
  public void alterPartition(
      ObjectPath path, CatalogPartitionSpec spec, CatalogPartition partition, boolean lenient) {
    throw unsupported("alter a partition");
  }

  @Override
  public void dropPartition(ObjectPath path, CatalogPartitionSpec spec, boolean lenient) {
    throw unsupported("drop a partition");
  }

  @Override
  public void createFunction(ObjectPath path, CatalogFunction function, boolean lenient) {
    throw unsupported("keep a function");
  }

  @Override
  public void alterFunction(ObjectPath path, CatalogFunction function, boolean lenient) {
    throw unsupported("alter a function");
  }

  @Override
  public void dropFunction(ObjectPath path, boolean lenient) {
    throw unsupported("drop a function");
  }

  @Override
  public void alterTableStatistics(
      ObjectPath path, CatalogTableStatistics values, boolean lenient) {
    throw unsupported("keep statistics");
  }

  @Override
  public void alterTableColumnStatistics(
      ObjectPath path, CatalogColumnStatistics values, boolean lenient) {
    throw unsupported("keep statistics");
  }

  @Override
  public void alterPartitionStatistics(
      ObjectPath path, CatalogPartitionSpec spec, CatalogTableStatistics values, boolean lenient) {
    throw unsupported("keep statistics");
  }

  @Override
  public void alterPartitionColumnStatistics(
      ObjectPath path, CatalogPartitionSpec spec, CatalogColumnStatistics values, boolean lenient) {
    throw unsupported("keep statistics");
  }
}
