package io.vicinal.spark;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.backfill.BackfillProcedure;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.directory.DirectoryLoad;
import io.vicinal.spark.functions.SystemFunctions;
import io.vicinal.spark.table.ChangesTable;
import io.vicinal.spark.table.Metadata;
import io.vicinal.spark.table.MetadataTable;
import io.vicinal.spark.table.SystemProcedures;
import io.vicinal.spark.table.VicinalTable;
import io.vicinal.spark.table.definition.Alteration;
import io.vicinal.spark.table.definition.Declaration;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.StagedCollection;
import io.vicinal.spark.table.definition.TableClauses;
import io.vicinal.spark.verify.VerifyProcedure;
import io.vicinal.spark.write.ShuffleKeyFunction;
import io.vicinal.spark.write.WriteSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.spark.SparkException;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchFunctionException;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.connector.catalog.Catalogs;
import org.apache.spark.sql.connector.catalog.FunctionCatalog;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.NamespaceChange;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.SupportsNamespaces;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * The collections of a node as tables of a catalog:
 *
 * <pre>
 * spark.sql.catalog.vec      io.vicinal.spark.VicinalCatalog
 * spark.sql.catalog.vec.uri  grpc://127.0.0.1:8741
 * </pre>
 *
 * <p>All tables are in the one namespace {@value #NAMESPACE}, which may be left out: {@code vec.t}
 * is {@code vec.default.t}. Thread safe once initialized.
 */
public final class VicinalCatalog extends Spark42Catalog
    implements SupportsNamespaces, FunctionCatalog {
  /** The only namespace. */
  public static final String NAMESPACE = CollectionNames.NAMESPACE;

  private @Nullable String name;
  private @Nullable ConnectionSettings connection;
  private CaseInsensitiveStringMap options = CaseInsensitiveStringMap.empty();

  /** Spark creates it by reflection and then initializes it. */
  public VicinalCatalog() {}

  /** The catalog of a name in a session, if it is one of these. */
  static Optional<VicinalCatalog> named(SparkSession session, String catalog) {
    if (!session
        .conf()
        .get("spark.sql.catalog." + catalog, "")
        .equals(VicinalCatalog.class.getName())) {
      return Optional.empty();
    }
    try {
      return Optional.of((VicinalCatalog) Catalogs.load(catalog, session.sessionState().conf()));
    } catch (SparkException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, "catalog " + catalog + ": " + e.getMessage(), e);
    }
  }

  ConnectionSettings connection() {
    return initialized(connection);
  }

  CollectionNames names() {
    return new CollectionNames(name(), connection());
  }

  CaseInsensitiveStringMap options() {
    return options;
  }

  @Override
  public void initialize(String catalog, CaseInsensitiveStringMap given) {
    SparkSetup.check();
    try {
      this.connection = ConnectionSettings.of(given);
      refuseVectorModels(given);
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(), "catalog spark.sql.catalog." + catalog + ": " + e.getMessage(), e);
    }
    this.name = catalog;
    this.options = given;
    new ForeignOptions("catalog spark.sql.catalog." + catalog).warn(given);
  }

  private static void refuseVectorModels(CaseInsensitiveStringMap given) {
    if (TableOption.VECTOR_MODELS.find(given).isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "the option '%s' describes the rows of one write; give it to that write instead"
              .formatted(TableOption.VECTOR_MODELS.key()));
    }
  }

  @Override
  public String name() {
    return initialized(name);
  }

  @Override
  public String[] defaultNamespace() {
    return new String[] {NAMESPACE};
  }

  @Override
  public Identifier[] listTables(String[] namespace) throws NoSuchNamespaceException {
    requireNamespace(namespace);
    return Connections.to(initialized(connection)).collectionNames().stream()
        .map(collection -> Identifier.of(defaultNamespace(), collection))
        .toArray(Identifier[]::new);
  }

  /** Also if it cannot be loaded: a damaged collection keeps its name, and can be dropped. */
  @Override
  public boolean tableExists(Identifier table) {
    return isNamespace(table.namespace())
        && Connections.to(initialized(connection))
            .collectionNames()
            .contains(names().resolve(table.name()));
  }

  @Override
  public Table loadTable(Identifier table) throws NoSuchTableException {
    String[] namespace = table.namespace();
    Optional<Metadata> metadata = Metadata.named(table.name());
    boolean isChanges = table.name().equalsIgnoreCase(ChangesTable.NAME);
    if (isNamespace(namespace) || (metadata.isEmpty() && !isChanges)) {
      return find(table);
    }
    int last = namespace.length - 1;
    Identifier described = Identifier.of(Arrays.copyOf(namespace, last), namespace[last]);
    return isChanges
        ? new ChangesTable(find(described))
        : new MetadataTable(find(described), metadata.orElseThrow());
  }

  /** {@code VERSION AS OF}: the snapshot of a name, or the newest up to a sequence number. */
  @Override
  public Table loadTable(Identifier table, String version) throws NoSuchTableException {
    return travelling(table).at(version);
  }

  /** {@code TIMESTAMP AS OF}: the newest snapshot that there was then. */
  @Override
  public Table loadTable(Identifier table, long micros) throws NoSuchTableException {
    return travelling(table).at(DateTimeUtils.microsToInstant(micros).toString());
  }

  private VicinalTable travelling(Identifier table) throws NoSuchTableException {
    Table found = loadTable(table);
    if (found instanceof VicinalTable records) {
      return records;
    }
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot read %s as of a version or a time; %s"
            .formatted(
                found.name(),
                found instanceof ChangesTable
                    ? "start its stream with the option 'stream-start' = '@SNAPSHOT', or use"
                        + " vicinal_changes(TABLE, FROM, TO)"
                    : "it has only its present rows"));
  }

  @Override
  VicinalTable find(Identifier table) throws NoSuchTableException {
    if (!isNamespace(table.namespace())) {
      throw new NoSuchTableException(table);
    }
    return CollectionHandle.lookUp(connection(), table.name())
        .or(() -> CollectionHandle.lookUp(connection(), names().resolve(table.name())))
        .map(this::tableOf)
        .orElseThrow(() -> new NoSuchTableException(table));
  }

  @Override
  Table create(Identifier table, TableClauses declared, Optional<CollectionSpec> like)
      throws TableAlreadyExistsException, NoSuchNamespaceException {
    requireNamespace(table.namespace());
    refuseOtherFormat(declared.properties().get(PROP_PROVIDER));
    Declaration declaration = Declaration.of(table.name(), declared);
    CollectionSpec spec =
        like.map(other -> declaration.toSpecLike(other, Dimensions.NONE))
            .orElseGet(() -> declaration.toSpec(Dimensions.NONE));
    try {
      Connections.to(initialized(connection)).createCollection(spec);
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.COLLECTION_EXISTS) {
        throw new TableAlreadyExistsException(table);
      }
      throw e;
    }
    return tableOf(CollectionHandle.find(connection(), table.name()));
  }

  @Override
  StagedTable stage(Identifier table, TableClauses declared, Existing existing)
      throws NoSuchNamespaceException {
    requireNamespace(table.namespace());
    Declaration declaration = Declaration.of(table.name(), declared);
    if (!declaration.hasDefaultFormat()) {
      refuseOtherFormat(declared.properties().get(PROP_PROVIDER));
    }
    if (existing == Existing.REPLACED) {
      names().requireExact(table.name());
    }
    return new StagedCollection(name(), options, declaration, existing);
  }

  @Override
  public Table alterTable(Identifier table, TableChange... changes) throws NoSuchTableException {
    CollectionHandle collection = find(table).collection();
    Alteration.run(collection, List.of(changes));
    CachedReads.refresh(collection.connection(), collection.name());
    return find(table);
  }

  @Override
  public boolean dropTable(Identifier table) {
    return drop(table, RemoteDatabase::dropCollection);
  }

  /** As {@link #dropTable}, whatever the node's retention. */
  @Override
  public boolean purgeTable(Identifier table) {
    return drop(table, RemoteDatabase::dropCollectionPermanently);
  }

  private boolean drop(Identifier table, BiConsumer<RemoteDatabase, String> how) {
    if (!isNamespace(table.namespace())) {
      return false;
    }
    names().requireExact(table.name());
    try {
      how.accept(Connections.to(initialized(connection)), table.name());
      CachedReads.refresh(connection(), table.name());
      return true;
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNKNOWN_COLLECTION) {
        return false;
      }
      throw e;
    }
  }

  /** The collection keeps its records, snapshots and aliases. */
  @Override
  public void renameTable(Identifier from, Identifier to)
      throws NoSuchTableException, TableAlreadyExistsException {
    String former = find(from).collection().name();
    // Spark leaves the catalog in the new name.
    String[] parts = to.namespace();
    int first = parts.length > 0 && parts[0].equalsIgnoreCase(name()) ? 1 : 0;
    if (!isNamespace(Arrays.copyOfRange(parts, first, parts.length))) {
      throw oneNamespace("RENAME TO " + to);
    }
    Identifier wanted = Identifier.of(defaultNamespace(), to.name());
    if (tableExists(wanted) && !names().resolve(to.name()).equals(former)) {
      throw new TableAlreadyExistsException(wanted);
    }
    Connections.to(connection()).renameCollection(former, to.name());
    CachedReads.refresh(connection(), former);
  }

  @Override
  public String[][] listNamespaces() {
    return new String[][] {defaultNamespace()};
  }

  @Override
  public String[][] listNamespaces(String[] namespace) throws NoSuchNamespaceException {
    if (namespace.length == 0) {
      return listNamespaces();
    }
    requireNamespace(namespace);
    return new String[0][];
  }

  @Override
  public boolean namespaceExists(String[] namespace) {
    return isNamespace(namespace);
  }

  @Override
  public Map<String, String> loadNamespaceMetadata(String[] namespace)
      throws NoSuchNamespaceException {
    requireNamespace(namespace);
    return Map.of(
        SupportsNamespaces.PROP_COMMENT, "the collections of " + initialized(connection).uri());
  }

  /** Refused: there is one namespace. */
  @Override
  public void createNamespace(String[] namespace, Map<String, String> metadata) {
    throw oneNamespace("CREATE NAMESPACE " + String.join(".", namespace));
  }

  /** Refused: there is one namespace. */
  @Override
  public void alterNamespace(String[] namespace, NamespaceChange... changes) {
    throw oneNamespace("ALTER NAMESPACE " + String.join(".", namespace));
  }

  /** Refused: there is one namespace. */
  @Override
  public boolean dropNamespace(String[] namespace, boolean cascade) {
    throw oneNamespace("DROP NAMESPACE " + String.join(".", namespace));
  }

  @Override
  SystemProcedures procedures() {
    return new SystemProcedures(
        names(),
        (collection, path) -> DirectoryLoad.run(collection, path, WriteSettings.of(options)),
        List.of(
            TableSync.procedure(this),
            BackfillProcedure.of(names()),
            DirectoryCompaction.procedure(this),
            VerifyProcedure.of(names(), options)));
  }

  @Override
  public Identifier[] listFunctions(String[] namespace) throws NoSuchNamespaceException {
    if (!hasFunctions(namespace)) {
      throw new NoSuchNamespaceException(namespace);
    }
    return SystemFunctions.names().stream()
        .map(function -> Identifier.of(namespace, function))
        .toArray(Identifier[]::new);
  }

  @Override
  public UnboundFunction loadFunction(Identifier function) throws NoSuchFunctionException {
    if (function.equals(ShuffleKeyFunction.IDENTIFIER)) {
      return new ShuffleKeyFunction();
    }
    return SystemFunctions.named(function.name())
        .filter(found -> hasFunctions(function.namespace()))
        .orElseThrow(() -> new NoSuchFunctionException(function));
  }

  /** They are beside the procedures, and also beside the tables, where their names are shorter. */
  private static boolean hasFunctions(String[] namespace) {
    return isNamespace(namespace)
        || (namespace.length == 1 && namespace[0].equalsIgnoreCase(SystemProcedures.NAMESPACE));
  }

  private VicinalTable tableOf(CollectionHandle collection) {
    return new VicinalTable(
        name() + "." + NAMESPACE + "." + collection.name(), collection, options);
  }

  private static boolean isNamespace(String[] namespace) {
    return namespace.length == 0
        || (namespace.length == 1 && namespace[0].equalsIgnoreCase(NAMESPACE));
  }

  private static void requireNamespace(String[] namespace) throws NoSuchNamespaceException {
    if (!isNamespace(namespace)) {
      throw new NoSuchNamespaceException(namespace);
    }
  }

  private static void refuseOtherFormat(@Nullable String format) {
    if (format != null && !format.equalsIgnoreCase(VicinalSource.NAME)) {
      throw unsupported("USING " + format + "; expected USING vicinal, or no such clause");
    }
  }

  private static UnsupportedOperationException oneNamespace(String what) {
    return unsupported(what + ": a node has the one namespace '" + NAMESPACE + "'");
  }

  private static UnsupportedOperationException unsupported(String message) {
    return new UnsupportedOperationException(message);
  }

  private static <T> T initialized(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("the catalog is used before it was initialized");
    }
    return value;
  }
}
