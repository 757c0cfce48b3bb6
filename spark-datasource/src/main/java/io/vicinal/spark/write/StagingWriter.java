package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.spark.columns.KeyColumn;
import io.vicinal.spark.write.metrics.BuildProgress;
import io.vicinal.spark.write.metrics.IdSample;
import io.vicinal.spark.write.metrics.WriteMetrics;
import io.vicinal.spark.write.row.DistinctKeys;
import io.vicinal.spark.write.row.RowBatch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Stages the rows of one attempt of a task. A few go as they are, and the commit indexes them. Of
 * more, the task builds segments itself: a commit holds up the other writes of a shard while it
 * indexes, and takes only so many bytes.
 */
public final class StagingWriter implements DeltaWriter<InternalRow> {
  /** Of all tasks together, for the nodes to index: a few seconds. */
  public static final int MOST_PLAIN_ROWS = 20_000;

  /** The rest is for deletions. */
  private static final long MOST_PLAIN_BYTES = Staging.MAX_CHANGE_BYTES / 8;

  private final RemoteCollection collection;
  private final RemoteStaging staging;
  private final IdSample ids;
  private final WriteSettings settings;
  private final TaskEmbedding embedding;
  private final int tasks;
  private final BuildProgress progress;

  /** Present if the rows replace their documents. */
  private final @Nullable DistinctKeys chunks;

  private final int deletionsInBatch;
  private final RowBuffer rows;
  private final UpdatedRows updated;
  private final Set<Mutation> deletions = new LinkedHashSet<>();
  private final List<StagedPart> deletionParts = new ArrayList<>();
  private final List<StagedPart> upsertParts = new ArrayList<>();
  private final Optional<TaskContext> task = Optional.ofNullable(TaskContext.get());
  private long sealedBytes;
  private long segments;

  /** For one of so many tasks. */
  StagingWriter(
      RemoteCollection collection,
      RemoteStaging staging,
      WriteSettings settings,
      StructType columns,
      int tasks,
      BuildProgress progress,
      boolean replacesDocuments) {
    CollectionSchema schema = collection.schema();
    this.collection = collection;
    this.staging = staging;
    this.ids = new IdSample(tasks);
    this.settings = settings;
    this.embedding = new TaskEmbedding(settings.sources(), collection);
    this.updated = new UpdatedRows(schema, columns, settings.sources().scanned());
    this.tasks = tasks;
    this.progress = progress;
    this.chunks = replacesDocuments ? new DistinctKeys(collection.name(), schema, columns) : null;
    this.rows =
        new RowBuffer(
            () -> RowBatch.create(schema, columns, settings.batchRows(), collection.allocator()));
    // The row of a deletion has room for vectors, too.
    long components = schema.vectorFields().stream().mapToLong(VectorField::dimension).sum();
    this.deletionsInBatch =
        (int)
            Math.min(settings.batchRows(), 1 + RowBatch.MAX_BYTES / (1 + components * Float.BYTES));
  }

  @Override
  public void insert(InternalRow row) {
    add(row);
    stageIfFull();
  }

  private RecordId add(InternalRow row) {
    RecordId id = rows.add(row);
    ids.add(id);
    if (chunks != null) {
      chunks.add(row, id);
      // Deletions are applied before all upserts, so a repeated one removes no new chunk.
      remove(Mutation.Replace.remove(id));
    }
    return id;
  }

  private void stageIfFull() {
    if (rows.isFull(settings.bufferBytes())) {
      stageMany();
    }
  }

  @Override
  public void update(InternalRow metadata, InternalRow id, InternalRow row) {
    // First, so that a row that is refused leaves its record as it is.
    RecordId after = add(row);
    RecordId before = id(id);
    updated.add(rows.count() - 1, metadata, row);
    stageIfFull();
    if (before.equals(after)) {
      return;
    }
    if (collection.schema().versionField().isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("record " + before + " is to get the id " + after + ", where a later version would")
              + " leave nothing of it; expected ids that stay, as there is a version field");
    }
    delete(metadata, id);
  }

  @Override
  public void delete(InternalRow metadata, InternalRow id) {
    remove(new Mutation.Delete(id(id)));
  }

  private void remove(Mutation deletion) {
    deletions.add(deletion);
    if (deletions.size() == deletionsInBatch) {
      stageDeletions();
    }
  }

  private RecordId id(InternalRow rowId) {
    return KeyColumn.read(collection.schema().idType(), rowId, 0);
  }

  /** Builds the last segments after Spark has allowed this attempt, and no other, to commit. */
  @Override
  public WriterCommitMessage commit() {
    return stageRest();
  }

  TaskParts stageRest() {
    if (!deletions.isEmpty()) {
      stageDeletions();
    }
    if (rows.count() <= MOST_PLAIN_ROWS / tasks && rows.bytes() <= MOST_PLAIN_BYTES / tasks) {
      embed();
      stagePlain();
    } else {
      stageMany();
    }
    boolean wasRetried = task.filter(context -> context.attemptNumber() > 0).isPresent();
    return TaskParts.of(deletionParts, upsertParts, ids, wasRetried);
  }

  /** The driver may have given the job up, and looked for its parts, while this one was made. */
  private void stage(List<StagedPart> parts, Supplier<StagedPart> upload) {
    task.ifPresent(TaskContext::killTaskIfInterrupted);
    parts.add(upload.get());
    task.ifPresent(TaskContext::killTaskIfInterrupted);
  }

  private void stageDeletions() {
    stage(deletionParts, () -> staging.stage(List.copyOf(deletions), settings.keepFor()));
    deletions.clear();
  }

  private void embed() {
    updated.embed(rows.batches(), embedding);
  }

  private void stagePlain() {
    rows.batches()
        .forEach(batch -> stage(upsertParts, () -> staging.stageBatch(batch, settings.keepFor())));
  }

  private void stageMany() {
    embed();
    for (VectorSchemaRoot batch : rows.batches()) {
      task.ifPresent(TaskContext::killTaskIfInterrupted);
      embedding.completeThroughNode(batch);
    }
    stageSegments();
    sealedBytes += rows.bytes();
    rows.clear();
  }

  private void stageSegments() {
    ShardSegments builder = new ShardSegments(collection, staging, settings, progress);
    for (ShardRows ofShard : ShardRows.of(collection.spec(), rows.batches())) {
      stage(upsertParts, () -> builder.stage(ofShard));
      segments++;
    }
  }

  /** Spark asks before the commit, so that the last segments are not among them. */
  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return WriteMetrics.values(sealedBytes + rows.bytes(), segments);
  }

  @Override
  public void abort() {
    List<StagedPart> all = new ArrayList<>(deletionParts);
    all.addAll(upsertParts);
    // The thread of a task that was cancelled may be interrupted, and could send nothing.
    boolean interrupted = Thread.interrupted();
    try {
      if (!all.isEmpty()) {
        staging.discard(all);
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() {
    rows.clear();
  }
}
