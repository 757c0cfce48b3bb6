package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.checkpoint.CheckpointCollection;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.definition.SchemaPlan;
import io.vicinal.spark.table.definition.WantedTable;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.NumberedJob;
import io.vicinal.spark.write.row.OnError;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;

/**
 * Brings a collection to the latest version of its source, in one commit. After a failure or a
 * crash at any step, the collection equals the source at the old version or the new one.
 */
public final class CollectionSync implements SyncRun.Steps<SyncedCollection> {

  /** Such a refusal has no code of its own. */
  private static final Pattern OLDER_NODE =
      Pattern.compile("the node is older than|change of columns needs format version");

  private final ConnectionSettings connection;
  private final String collection;
  private final SyncOptions options;
  private final SourceRows source;
  private final LakeTable table;
  private final SyncRun run;

  /** The drops, renames and widenings that come before the rows; a reload has others. */
  private BiFunction<SyncedCollection, SourceRows, SchemaPlan> planner =
      (target, rows) -> ColumnChanges.of(target, rows).plan();

  private CollectionSync(
      ConnectionSettings connection, String collection, SyncOptions options, SyncRun run) {
    this.connection = connection;
    this.collection = collection;
    this.options = options;
    this.run = run;
    this.source = run.source();
    this.table = source.table();
  }

  /**
   * Syncs once. On the driver.
   *
   * @param latest opens the source. It is called after the collection's position is read, so that
   *     it is never the older of the two
   */
  public static SyncOutcome run(
      Supplier<LakeTable> latest,
      ConnectionSettings connection,
      String collection,
      SyncOptions options) {
    Optional<SyncedCollection> target = SyncedCollection.find(connection, collection);
    String realName = target.map(found -> found.collection().name()).orElse(collection);
    return SyncRun.run(
        latest,
        target,
        "collection '" + collection + "'",
        options,
        new CheckpointCollection(connection, realName),
        run -> {
          CollectionSync sync = new CollectionSync(connection, realName, options, run);
          SyncOutcome outcome =
              target.isPresent() ? sync.followOnAnyNode(target.get()) : sync.create();
          if (!outcome.action().equals("none")) {
            CachedReads.refresh(connection, collection);
          }
          return outcome;
        });
  }

  private SyncOutcome create() {
    CollectionSpec spec = source.wanted(collection, options).create();
    source.warnOfArrays(collection, spec.schema(), List.of());
    source.warnOfRounding(collection, spec.schema());
    checkRows(spec);
    return run.loaded(null, loadBeside(spec, Optional.empty()).upserted());
  }

  private void checkRows(CollectionSpec spec) {
    source.requireUniqueKeys();
    run.embeddingStage()
        .checkLoad(source.all(), spec.withSchema(source.withChunking(spec.schema())));
  }

  /** Nodes of 0.2.0 can only add columns, so other changes replace the collection there. */
  private SyncOutcome followOnAnyNode(SyncedCollection target) {
    try {
      return run.follow(target, this);
    } catch (VicinalException e) {
      String message = String.valueOf(e.getMessage());
      if (e.code() != ErrorCode.INVALID_ARGUMENT || !OLDER_NODE.matcher(message).find()) {
        throw e;
      }
      planner = (found, rows) -> SchemaPlan.of(found.collection().schema());
      return replaceAll(target, "the columns cannot be changed: " + message);
    }
  }

  /** The update may have added columns. */
  @Override
  public SyncedCollection afterFailedUpdate(SyncedCollection target) {
    return SyncedCollection.find(connection, collection)
        .filter(found -> found.position().equals(target.position()))
        .orElse(target);
  }

  @Override
  public SyncOutcome replace(SyncedCollection target, @Nullable String reason) {
    if (reason != null) {
      planner = ColumnChanges::forReload;
    }
    return replaceAll(target, reason);
  }

  /** The drops, renames and widenings of the source since the last sync. */
  private SchemaPlan followed(SyncedCollection target) {
    return planner.apply(target, source);
  }

  @Override
  public SyncOutcome update(SyncedCollection target, long since) {
    SyncState state = target.state();
    CollectionSchema schema =
        source.describedIn(extended(target), state.writer(), state.firstCommit());
    if (since == table.version()) {
      boolean isSame = followed(target).continuedAs(schema).changesNothing();
      if (!isSame) {
        claim(target, schema);
      }
      return new SyncOutcome(isSame ? "none" : "update", null, since, 0, 0, 0, 0);
    }
    if (!(options.write().onError() instanceof OnError.Fail) || source.mayVanishIn(schema)) {
      // The collection cannot reveal the duplicate of a row that was left out.
      source.requireUniqueKeys();
    }
    Dataset<Row> changes =
        run.embeddingStage()
            .prepareUpdate(source.changes(since), target.collection().spec().withSchema(schema));
    RecordBatches.Settings tasks =
        run.tasksOfUpdate(schema, new Earlier.InCollection(connection, collection));
    SyncPosition next = next(target, target.position().commit() + 1);
    WriteResult result =
        claim(target, schema)
            .run(
                changes,
                output -> new NetChanges(tasks.open(output)),
                next.number(),
                next.properties(),
                CommitMode.APPEND,
                rows -> run.skipInUpdate(rows, target, schema));
    return run.updated(result.upserted(), result.deleted());
  }

  /** Only a reload that the user asks for takes the number of shards back to the declared one. */
  private WantedTable wanted(SyncedCollection target) {
    WantedTable wanted = source.wanted(collection, options);
    return options.reloads() ? wanted : wanted.afterSplits(target.collection().spec());
  }

  /** The collection's schema with the source's columns, in the source's order. */
  private CollectionSchema extended(SyncedCollection target) {
    WantedTable wanted = wanted(target);
    CollectionSpec present = target.collection().spec().withSchema(followed(target).result());
    target.requireNoConflicts(wanted, present);
    CollectionSchema schema = wanted.extend(present);
    List<String> order =
        Stream.concat(Stream.of(source.stored().fieldNames()), schema.layout().order().stream())
            .distinct()
            .toList();
    source.warnOfArrays(collection, schema, present.schema().layout().order());
    return schema.withLayout(schema.layout().withOrder(order));
  }

  /** Keeps the collection, with its snapshots and change streams, unless its schema has to go. */
  private SyncOutcome replaceAll(SyncedCollection target, @Nullable String reason) {
    WantedTable wanted = wanted(target);
    CollectionSpec present = target.collection().spec().withSchema(followed(target).result());
    boolean mayGrow =
        List.of(source.stored().fieldNames())
                .containsAll(withoutSuccessors(present).schema().layout().order())
            && wanted.conflicts(present).isEmpty();
    CollectionSpec kept = mayGrow ? present.withSchema(extended(target)) : present;
    CollectionSpec own = withoutSuccessors(kept);
    CollectionSpec fresh = wanted.replace(own);
    boolean isSame = fresh.equals(own) && fresh.schema().isIdenticalTo(own.schema());
    for (FieldSuccession change : FieldSuccession.allIn(present.schema())) {
      if (!isSame) {
        throw target.refusal(
            ("must be replaced, which would discard its change of model; first drop the column"
                    + " '%s' to finish the change, or '%s' to abandon it")
                .formatted(change.former(), change.successor()));
      }
    }
    CollectionSpec spec = isSame ? kept : fresh;
    if (!options.reloads()) {
      target.requireSettingsIn(present.schema(), spec.schema());
    }
    source.warnOfRounding(collection, spec.schema());
    checkRows(spec);
    if (isSame && !target.position().isExhausted() && !source.outdatesChunksOf(present.schema())) {
      return run.loaded(reason, loadInPlace(target, kept.schema()).upserted());
    }
    List<String> snapshots = target.warnOfSnapshots();
    WriteResult result = loadBeside(spec, Optional.of(target));
    String replaced =
        "; the collection was replaced" + (snapshots.isEmpty() ? "" : ", without its snapshots");
    return run.loaded(reason == null ? null : reason + replaced, result.upserted());
  }

  /** The node fills the new field of a change of model, so the source need not have it. */
  private static CollectionSpec withoutSuccessors(CollectionSpec spec) {
    List<SchemaChange.Drop> drops =
        FieldSuccession.allIn(spec.schema()).stream()
            .map(each -> new SchemaChange.Drop(each.successor()))
            .toList();
    return spec.withSchema(SchemaChange.applyAll(spec.schema(), drops));
  }

  private WriteResult loadInPlace(SyncedCollection target, CollectionSchema columns) {
    Earlier earlier =
        keepsEmbeddings(target)
            ? new Earlier.InCollection(connection, collection)
            : new Earlier.None();
    KeptEmbeddings none = KeptEmbeddings.none(source);
    SyncState state = target.state();
    long commit = Math.max(target.position().commit() + 1, state.firstCommit());
    CollectionSchema schema = source.describedIn(columns, state.writer(), state.firstCommit());
    if (!schema.isIdenticalTo(target.collection().schema())) {
      // A concurrent sync may yet take the next commit, for what the old properties describe.
      commit++;
      schema = source.describedIn(columns, state.writer(), commit);
    }
    SyncPosition next = next(target, commit);
    if (target.follows(table) || !options.reloads()) {
      return load(claim(target, schema), Optional.of(target), next, earlier, none);
    }
    // A takeover names its source only once it has succeeded.
    CollectionSchema meanwhile = SyncState.invalidBefore(commit + 1, source.withChunking(columns));
    WriteResult result = load(claim(target, meanwhile), Optional.of(target), next, earlier, none);
    claim(target.after(meanwhile, next), schema);
    return result;
  }

  private SyncPosition next(SyncedCollection target, long commit) {
    return target.position().next(commit, table.commitId(), target.collection().open());
  }

  private NumberedJob claim(SyncedCollection target, CollectionSchema schema) {
    return target.claim(followed(target).continuedAs(schema), source.stored(), writing(schema));
  }

  /** Names the model of a declared field that this sync embeds, so that its vectors are kept. */
  private WriteSettings writing(CollectionSchema schema) {
    ColumnMapping mapping = source.mapping();
    return SourceProperties.find(schema, mapping.vector())
        .filter(declared ->
            declared.column().equalsIgnoreCase(mapping.text())
                && declared.hasModel(mapping.model()))
        .map(options.write()::withVectorsOf)
        .orElse(options.write());
  }

  /** Whether the collection, once it is altered, has the vectors of the texts that it has. */
  private boolean keepsEmbeddings(SyncedCollection target) {
    return source.mapping().embedsLike(target.mappingIn(table))
        && ColumnChanges.of(target, source).keepsEmbeddings(target.mapping())
        && !options.reloads()
        && target.state().holdsAt(target.position());
  }

  /**
   * Loads a staged collection, which then takes the name. The one that it replaces is not altered,
   * so its embeddings are joined to the rows under the names that they have there.
   */
  private WriteResult loadBeside(CollectionSpec spec, Optional<SyncedCollection> replaced) {
    KeptEmbeddings kept =
        replaced
            .filter(target -> target.state().holdsAt(target.position()))
            .map(target -> KeptEmbeddings.in(target, target.rows(), source, options))
            .orElse(KeptEmbeddings.none(source));
    RemoteDatabase database = Connections.to(connection);
    // No claim on the collection that it replaces is valid for this writer.
    String writer = "spark-sync-" + UUID.randomUUID();
    CollectionSpec described = spec.withSchema(source.describedIn(spec.schema(), writer, 1));
    String staged = database.stageCollection(described, options.write().keepFor()).name();
    try {
      CollectionHandle handle = CollectionHandle.find(connection, staged);
      NumberedJob job = NumberedJob.claim(handle, writing(spec.schema()), source.stored(), writer);
      SyncPosition first = SyncPosition.NONE.next(1, table.commitId(), handle.open());
      WriteResult result = load(job, replaced, first, new Earlier.InRows(), kept);
      // Fails if another sync has committed meanwhile, and fences those that have not.
      replaced.ifPresent(target ->
          target.claim(
              SchemaPlan.of(target.collection().schema()), source.stored(), options.write()));
      database.publishCollection(
          staged, collection, replaced.isPresent() ? Existing.REPLACED : Existing.KEPT);
      return result;
    } catch (Exception e) {
      AfterFailure.attempt(e, () -> database.dropCollection(staged));
      throw e;
    }
  }

  private WriteResult load(
      NumberedJob job,
      Optional<SyncedCollection> replaced,
      SyncPosition next,
      Earlier earlier,
      KeptEmbeddings kept) {
    return job.run(
        job.distribute(run.embeddingStage().spread(kept)),
        run.tasks(job.collection().spec(), earlier, null)::open,
        next.number(),
        next.properties(),
        CommitMode.REPLACE,
        rows -> run.skipInLoad(rows, replaced, job.collection().schema()));
  }
}
