package io.vicinal.spark.table.definition;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.ColumnTable;
import io.vicinal.spark.interop.Spark41;
import io.vicinal.spark.write.WriteSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.DataFrameWriterV2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.V1Write;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table that is created or replaced together with its rows. They are written to a collection of
 * another name, which takes the real one in a single step; until then the old table is read as
 * ever, also by the query.
 *
 * <p>It takes Spark's first kind of write, the only one that shows a table its rows and the options
 * of saveAsTable before any task runs: the collection is made of both.
 */
public final class StagedCollection implements ColumnTable, StagedTable, SupportsWrite {
  private static final Logger logger = LoggerFactory.getLogger(StagedCollection.class);

  private final String catalog;
  private final CaseInsensitiveStringMap defaults;
  private final Declaration declaration;
  private final Existing existing;
  private @Nullable String staged;
  private boolean isWrittenInPlace;

  /**
   * Nothing is created yet.
   *
   * @param defaults the options of the catalog
   */
  public StagedCollection(
      String catalog,
      CaseInsensitiveStringMap defaults,
      Declaration declaration,
      Existing existing) {
    this.catalog = catalog;
    this.defaults = defaults;
    this.declaration = declaration;
    this.existing = existing;
  }

  @Override
  public String name() {
    return catalog + "." + declaration.name();
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(declaration.columns());
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.V1_BATCH_WRITE, TableCapability.TRUNCATE);
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    V1Write write = () -> (rows, overwrite) -> write(rows, info.options());
    return new SupportsTruncate() {
      @Override
      public WriteBuilder truncate() {
        return this;
      }

      @Override
      public Write build() {
        return write;
      }
    };
  }

  private void write(Dataset<Row> rows, CaseInsensitiveStringMap options) {
    boolean isSave = declaration.hasDefaultFormat() || Spark41.isSaveAsTable(options);
    Optional<CollectionSpec> earlier = replaced();
    if (earlier.isPresent() && keepsTable(options, isSave)) {
      Alteration.requireUnchanged(earlier.get(), declaration.properties());
      overwriteInPlace(rows, options.asCaseSensitiveMap());
      return;
    }
    Declaration whole = keyed(declaration.with(TableProperties.inOptions(options)), earlier);
    Map<String, String> passed = new HashMap<>(options.asCaseSensitiveMap());
    passed
        .keySet()
        .removeIf(
            key -> TableProperties.isDefining(key) || TableOption.OVERWRITE_SCHEMA.isNamed(key));
    CollectionSpec spec;
    if (earlier.isPresent() && isSave) {
      Set<String> inherited = TableProperties.of(earlier.get()).keySet();
      Inheritance inheritance = new Inheritance(earlier.get(), whole.ofQuery(inherited));
      spec = inheritance.toSpec(Dimensions.in(rows));
      boolean isExact = TableOption.OVERWRITE_SCHEMA.isTrue(options);
      if (isExact ? inheritance.isSame(spec) : inheritance.isAlike(spec)) {
        overwriteInPlace(rows, passed);
        return;
      }
    } else {
      spec = whole.ofQuery(Set.of()).toSpec(Dimensions.in(rows));
    }
    overwrite(
        rows.writeTo(table(stage(spec, TableOption.merge(defaults, options)))).options(passed));
  }

  private Optional<CollectionSpec> replaced() {
    String name = declaration.name();
    return existing == Existing.REPLACED && database().collectionNames().contains(name)
        ? Optional.of(database().collection(name).spec())
        : Optional.empty();
  }

  private static Declaration keyed(Declaration declared, Optional<CollectionSpec> earlier) {
    return earlier.map(spec -> declared.withKeyOf(spec.schema().key())).orElse(declared);
  }

  /** The collection stays, with its snapshots. */
  private void overwriteInPlace(Dataset<Row> rows, Map<String, String> options) {
    isWrittenInPlace = true;
    overwrite(rows.writeTo(table(declaration.name())).options(options));
  }

  /** Whether the options, as Delta Lake reads them, ask for other rows in the same table. */
  private static boolean keepsTable(CaseInsensitiveStringMap options, boolean isSave) {
    if (TableOption.REPLACE_WHERE.find(options).isPresent()) {
      return true;
    }
    return TableOption.OVERWRITE_SCHEMA.find(options).isPresent()
        ? !TableOption.OVERWRITE_SCHEMA.isTrue(options)
        : isSave && TableOption.MERGE_SCHEMA.isTrue(options);
  }

  private void overwrite(DataFrameWriterV2<Row> writer) {
    try {
      writer.overwrite(functions.lit(true));
    } catch (NoSuchTableException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION, "table " + name() + " was dropped during a write", e);
    }
  }

  private String table(String collection) {
    return ColumnNames.quoted(catalog) + "." + ColumnNames.quoted(collection);
  }

  private String stage(CollectionSpec spec, CaseInsensitiveStringMap options) {
    Duration keep = WriteSettings.of(options).keepFor();
    String name;
    try {
      name = database().stageCollection(spec, keep).name();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT || existing == Existing.REPLACED) {
        throw e;
      }
      // Nodes of an earlier release cannot stage. What is wrong with the table is refused again.
      name = database().createCollection(spec).name();
      logger.warn("table {} is visible before its rows are: {}", name, e.getMessage());
    }
    staged = name;
    return name;
  }

  @Override
  public void commitStagedChanges() {
    if (isWrittenInPlace) {
      return;
    }
    String whole =
        staged == null
            ? stage(keyed(declaration, replaced()).toSpec(Dimensions.NONE), defaults)
            : staged;
    if (StagedName.is(whole)) {
      database().publishCollection(whole, declaration.name(), existing);
      CachedReads.refresh(ConnectionSettings.of(defaults), declaration.name());
    }
  }

  @Override
  public void abortStagedChanges() {
    try {
      if (staged != null) {
        database().dropCollection(staged);
      }
    } catch (VicinalException e) {
      logger.warn("collection {} of a failed write could not be dropped", staged, e);
    }
  }

  private RemoteDatabase database() {
    return Connections.to(ConnectionSettings.of(defaults));
  }

  /** Without the options, among which is a key. */
  @Override
  public String toString() {
    return name();
  }
}
