package io.vicinal.flink.table;

import static org.apache.flink.table.types.logical.LogicalTypeFamily.BINARY_STRING;
import static org.apache.flink.table.types.logical.LogicalTypeFamily.CHARACTER_STRING;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.columns.ChunkRows;
import io.vicinal.flink.columns.DocumentTables;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.PlainRows;
import io.vicinal.flink.columns.Removals;
import io.vicinal.flink.columns.RowDeletes;
import io.vicinal.flink.columns.RowMutations;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.WriteMode;
import io.vicinal.flink.compat.ColumnListSink;
import io.vicinal.flink.functions.RetractionCheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions.NonDeterministicUpdateStrategy;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.RowLevelModificationScanContext;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelDelete;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the rows of {@code INSERT INTO} and {@code DELETE FROM} to a collection, by key. */
final class VicinalTableSink
    implements ColumnListSink,
        SupportsPartitioning,
        SupportsRowLevelDelete,
        SupportsWritingMetadata {
  private static final Logger LOG = LoggerFactory.getLogger(VicinalTableSink.class);

  /** Flink 1.20 has no name for this mode, as its deletes are always whole. */
  private static final ChangelogMode UPSERTS_AND_WHOLE_DELETES =
      ChangelogMode.newBuilder()
          .addContainedKind(RowKind.INSERT)
          .addContainedKind(RowKind.UPDATE_AFTER)
          .addContainedKind(RowKind.DELETE)
          .build();

  private final ReadableConfig options;
  private final TableColumns table;
  private final ResolvedSchema schema;
  private final @Nullable CollectionSchema absent;
  private final Optional<PlannedCollection> present;
  private final ReadableConfig session;
  private @Nullable ChangelogMode queryChanges;
  private boolean deleting;
  private Set<String> unlisted = Set.of();
  private Set<String> staticColumns = Set.of();
  private List<RowOrigins.Part> origin = List.of();

  /**
   * For a statement that writes all columns.
   *
   * @param schema all columns, computed and metadata ones included
   * @param absent the schema of the collection, if it is to be created where there is none
   * @param present the collection, if it exists and the node answers
   * @param session the settings of the planner
   */
  VicinalTableSink(
      ReadableConfig options,
      TableColumns table,
      ResolvedSchema schema,
      @Nullable CollectionSchema absent,
      Optional<PlannedCollection> present,
      ReadableConfig session) {
    this.options = options;
    this.table = table;
    this.schema = schema;
    this.absent = absent;
    this.present = present;
    this.session = session;
  }

  /**
   * Upserts: an update needs no more than the row after it, and most deletes only the key.
   *
   * <p>A stream that only inserts stays one: each row replaces the one of its key. Calling it a
   * changelog would make the planner want an ON CONFLICT clause for every such statement.
   */
  @Override
  public ChangelogMode getChangelogMode(ChangelogMode requested) {
    if (queryChanges == null) {
      // Later, Flink 2 also asks about changes that the query does not make.
      queryChanges = requested;
    }
    if (requested.containsOnly(RowKind.INSERT)) {
      return ChangelogMode.insertOnly();
    }
    if (schema.getPrimaryKey().isEmpty()) {
      // The planner orders and retracts rows only by a key that it knows.
      throw Misfits.of(
          "a query with updates for a table without a key; expected PRIMARY KEY (%s) NOT ENFORCED"
              .formatted(String.join(", ", table.key())));
    }
    return options.get(VicinalTableOptions.WHOLE_DELETES)
        ? UPSERTS_AND_WHOLE_DELETES
        : ChangelogMode.upsert();
  }

  /** Flink's check of constraints may trim or pad a key, so then no delete can pass it by. */
  private boolean flinkAdjustsKeys() {
    return session.get(ExecutionConfigOptions.TABLE_EXEC_SINK_TYPE_LENGTH_ENFORCER)
            == ExecutionConfigOptions.TypeLengthEnforcer.TRIM_PAD
        && table.columns().stream()
            .filter(column -> table.key().contains(column.name()))
            .map(TableColumns.Column::type)
            .filter(type -> type.isAnyOf(CHARACTER_STRING, BINARY_STRING))
            .anyMatch(type -> LogicalTypeChecks.getLength(type) < VarCharType.MAX_LENGTH);
  }

  private Removals removals() {
    if (!options.get(VicinalTableOptions.VERSIONED_DELETES)) {
      return new Removals(Set.of());
    }
    return new Removals(
        options.get(VicinalTableOptions.VERSIONED_UPDATES)
            ? Set.of(RowKind.DELETE, RowKind.UPDATE_BEFORE)
            : Set.of(RowKind.DELETE));
  }

  private void warnOfUnversionedUpdates() {
    if (removals().areVersioned()
        && options.getOptional(VicinalTableOptions.VERSIONED_UPDATES).isEmpty()) {
      LOG.warn(
          "If an update takes a row out of the query for {}, as behind a WHERE, its record is"
              + " deleted without a version, and a backfill can bring it back. Set '{}' to 'true'"
              + " if each update raises the version, and otherwise to 'false'",
          Printable.of(asSummaryString()),
          VicinalTableOptions.VERSIONED_UPDATES.key());
    }
  }

  private void warnOfRejectedDeletes() {
    if (PartialDeletes.areRejectedBy(table)
        && flinkAdjustsKeys()
        && !options.get(VicinalTableOptions.WHOLE_DELETES)) {
      LOG.warn(
          "Flink trims or pads the keys for {}, so its check of NOT NULL columns rejects or drops a"
              + " delete that has only a key. If no key needs trimming or padding, declare the key"
              + " without a length. Otherwise, for tombstones of upsert-kafka, set '{}' to 'true'"
              + " and read the topic from its beginning without a savepoint, since Flink then"
              + " drops the delete of a key that the job has not seen. Any other source must send"
              + " whole deleted rows",
          Printable.of(asSummaryString()),
          VicinalTableOptions.WHOLE_DELETES.key());
    }
  }

  /** A sink cannot see the query, and never gets the retractions that the materializer drops. */
  private void warnOfUncheckedRetractions() {
    ConfigOption<NonDeterministicUpdateStrategy> check =
        OptimizerConfigOptions.TABLE_OPTIMIZER_NONDETERMINISTIC_UPDATE_STRATEGY;
    if (session.getOptional(check).isEmpty()
        && session.get(ExecutionConfigOptions.TABLE_EXEC_SINK_UPSERT_MATERIALIZE)
            != ExecutionConfigOptions.UpsertMaterialize.NONE) {
      LOG.warn(
          "If the updating query for {} has a column that is not deterministic, such as NOW(),"
              + " Flink may drop its deletes. Set '{}' to 'TRY_RESOLVE' to have Flink check that",
          Printable.of(asSummaryString()),
          check.key());
    }
  }

  @Override
  public RowLevelDeleteInfo applyRowLevelDelete(@Nullable RowLevelModificationScanContext scan) {
    deleting = true;
    List<String> needed = RowDeletes.needed(table, removals()).names();
    List<Column> columns =
        schema.getColumns().stream().filter(column -> needed.contains(column.getName())).toList();
    return new RowLevelDeleteInfo() {
      @Override
      public Optional<List<Column>> requiredColumns() {
        return Optional.of(columns);
      }
    };
  }

  /**
   * The key is among them, as Flink leaves out no column that is NOT NULL. And it merges the sinks
   * of a statement set only where their lists are the same.
   */
  @Override
  public boolean applyTargetColumns(int[][] listed) {
    List<String> declared = schema.getColumnNames();
    if (options.get(VicinalTableOptions.WRITE_MODE) != WriteMode.UPSERT
        && Arrays.stream(listed).anyMatch(path -> path.length > 1)) {
      throw new ValidationException(
          "a patch of a field of a row, which would clear the others; expected whole columns");
    }
    Set<String> others = new HashSet<>(declared);
    Arrays.stream(listed).forEach(path -> others.remove(declared.get(path[0])));
    unlisted = others;
    return true;
  }

  @Override
  public void applyStaticPartition(Map<String, String> partition) {
    // Flink puts the values into the rows, but not their columns into the list.
    staticColumns = Set.copyOf(partition.keySet());
  }

  @Override
  public Map<String, DataType> listWritableMetadata() {
    return RowOrigins.metadata();
  }

  @Override
  public void applyWritableMetadata(List<String> keys, DataType consumed) {
    origin = RowOrigins.parts(keys, consumed);
  }

  @Override
  public SinkRuntimeProvider runtimeProvider() {
    Integer parallelism = options.get(VicinalTableOptions.PARALLELISM);
    if (deleting) {
      return SinkV2Provider.of(build(deletes()), parallelism);
    }
    if (queryChanges != null && !queryChanges.containsOnly(RowKind.INSERT)) {
      warnOfUncheckedRetractions();
      warnOfUnversionedUpdates();
      warnOfRejectedDeletes();
    }
    VicinalSink<RowData> sink = build(inserts());
    ChangelogMode changes = Objects.requireNonNullElse(queryChanges, ChangelogMode.all());
    sink.checkInputWith(input -> RetractionCheck.of(input, changes));
    List<UnaryOperator<DataStream<RowData>>> edits = inputEdits(changes, parallelism);
    String name = options.get(VicinalTableOptions.COLLECTION);
    return edits.isEmpty()
        ? SinkV2Provider.of(sink, parallelism)
        : new SinkInput(sink, name, Optional.ofNullable(parallelism), edits);
  }

  private List<UnaryOperator<DataStream<RowData>>> inputEdits(
      ChangelogMode changes, @Nullable Integer parallelism) {
    List<UnaryOperator<DataStream<RowData>>> edits = new ArrayList<>();
    if (!changes.containsOnly(RowKind.INSERT)
        && PartialDeletes.areRejectedBy(table)
        && !flinkAdjustsKeys()) {
      edits.add(rows ->
          new DataStream<>(
              rows.getExecutionEnvironment(),
              PartialDeletes.allow(rows.getTransformation(), table)));
    }
    boolean plannerShuffles =
        schema.getPrimaryKey().isPresent()
            && session.get(ExecutionConfigOptions.TABLE_EXEC_SINK_KEYED_SHUFFLE)
                != ExecutionConfigOptions.SinkKeyedShuffle.NONE;
    if (parallelism != null && !plannerShuffles) {
      edits.add(new KeyShuffle(table, parallelism));
    }
    return edits;
  }

  /** Never transactional: the table's id belongs to its inserting job, which this would fence. */
  private VicinalSinkBuilder<RowData> deletes() {
    return VicinalTableOptions.<RowData>sinkBuilder(options)
        .setCollection(options.get(VicinalTableOptions.COLLECTION))
        .setConverter(new RowDeletes(RowDeletes.needed(table, removals()), removals()));
  }

  private VicinalSinkBuilder<RowData> inserts() {
    MutationConverter<RowData> rows =
        options
            .getOptional(VicinalTableOptions.CHUNKS_COLUMN)
            .map(this::chunkRows)
            .orElseGet(this::rows);
    VicinalSinkBuilder<RowData> builder =
        VicinalTableOptions.tableSinkBuilder(options, table.columns().toString())
            .setConverter(rows)
            .setInvalidRecordHandler(
                origin.isEmpty() ? invalidRecords() : new RowOrigins(invalidRecords(), origin));
    present.ifPresent(collection -> collection.declareTo(builder));
    if (absent != null) {
      builder.setCreateCollection(absent);
    }
    return builder;
  }

  private MutationConverter<RowData> rows() {
    Set<String> unwritten = new HashSet<>(unlisted);
    unwritten.removeAll(staticColumns);
    WriteMode mode = options.get(VicinalTableOptions.WRITE_MODE);
    RowMutations rows = new RowMutations(table, mode, unwritten, removals());
    if (present.isPresent()) {
      present
          .get()
          .requireWritable(found -> rows.bind(DocumentTables.rowSchema(table.key(), found)));
      if (mode != WriteMode.UPSERT) {
        present.get().requirePatchable(options, rows);
      }
    }
    return rows;
  }

  private MutationConverter<RowData> chunkRows(String column) {
    if (options.get(VicinalTableOptions.WRITE_MODE) != WriteMode.UPSERT
        || absent != null
        || unlisted.contains(column)) {
      throw new ValidationException(
          ("Cannot replace documents by the chunks in '%s'; expected a statement that writes this"
                  + " column, 'sink.write-mode' = 'upsert', and no 'sink.create-collection'")
              .formatted(column));
    }
    ChunkRows rows = ChunkRows.of(table, column, removals());
    present.ifPresent(collection -> collection.requireWritable(rows::requireFits));
    return rows;
  }

  private static VicinalSink<RowData> build(VicinalSinkBuilder<RowData> builder) {
    try {
      return builder.build();
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }

  private InvalidRecordHandler<RowData> invalidRecords() {
    return switch (options.get(VicinalTableOptions.INVALID_RECORDS)) {
      case FAIL -> InvalidRecordHandler.fail();
      case SKIP -> InvalidRecordHandler.skip();
      case DEAD_LETTER ->
          InvalidRecordHandler.toFiles(
              VicinalTableOptions.required(
                  options, VicinalTableOptions.DEAD_LETTER_PATH, "dead-letter"),
              new PlainRows(table));
    };
  }

  @Override
  public DynamicTableSink copy() {
    VicinalTableSink copy = new VicinalTableSink(options, table, schema, absent, present, session);
    copy.queryChanges = queryChanges;
    copy.deleting = deleting;
    copy.unlisted = unlisted;
    copy.staticColumns = staticColumns;
    copy.origin = origin;
    return copy;
  }

  @Override
  public String asSummaryString() {
    return "Vicinal collection '" + options.get(VicinalTableOptions.COLLECTION) + "'";
  }
}
