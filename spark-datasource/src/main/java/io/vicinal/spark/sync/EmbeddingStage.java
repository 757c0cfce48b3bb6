package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorField;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.TaskSlots;
import io.vicinal.spark.write.job.DryRun;
import io.vicinal.spark.write.row.OnError;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;

/**
 * Prepares the rows of a sync that embeds, which costs far more than reading them twice. On the
 * driver.
 *
 * <p>Spark sizes tasks by bytes, and would leave an hour of embedding to the one task of a small
 * file. So the rows are spread by their number. They are also checked first, so that a sync which
 * is certain to fail pays for nothing.
 */
record EmbeddingStage(SourceRows source, SyncOptions options) {
  /** About the characters of a chunk. */
  private static final int CHUNK_LENGTH = 1000;

  /** Fails as a load of these rows would, if one is invalid, without embedding any. */
  void checkLoad(Dataset<Row> rows, CollectionSpec spec) {
    if (isChecked()) {
      DryRun.run(rows, spec, source.stored(), dryRun(spec)::open);
    }
  }

  /** All rows with their kept embeddings, in at least as many partitions as are worth a task. */
  Dataset<Row> spread(KeptEmbeddings kept) {
    Dataset<Row> rows = source.all();
    if (!source.mapping().embeds() || options.write().bulk().isShuffled()) {
      return kept.addTo(rows);
    }
    int partitions = rows.queryExecution().toRdd().getNumPartitions();
    int tasks = Math.max(partitions, tasksFor(rows));
    // The join with kept embeddings leaves partitions that are sized by their bytes.
    return tasks == partitions && kept.stored().isEmpty()
        ? kept.addTo(rows)
        : kept.addTo(rows).repartition(tasks, ColumnNames.columns(source.key()));
  }

  /** Some digested changes, {@linkplain NetChanges#sorted sorted}, spread and checked. */
  Dataset<Row> prepareUpdate(Dataset<Row> changes, CollectionSpec spec) {
    Dataset<Row> sorted = NetChanges.sorted(changes, source.key(), OptionalInt.empty());
    if (!source.mapping().embeds()) {
      return sorted;
    }
    // Further jobs on this RDD read its shuffle files, and not the source.
    RDD<InternalRow> shuffled = sorted.queryExecution().toRdd();
    Dataset<Row> rows = Spark40.rows(sorted.sparkSession(), shuffled, sorted.schema());
    if (isChecked()) {
      RecordBatches.Settings tasks = dryRun(spec);
      DryRun.run(rows, spec, source.stored(), output -> new NetChanges(tasks.open(output)));
    }
    int tasks = tasksFor(rows);
    return tasks > shuffled.getNumPartitions()
        ? NetChanges.sorted(rows, source.key(), OptionalInt.of(tasks))
        : rows;
  }

  /** A document counts as its chunks, but one task embeds all of them. */
  private int tasksFor(Dataset<Row> rows) {
    TaskSlots slots = TaskSlots.of(rows.sparkSession());
    Optional<StructField> text =
        ColumnNames.find(rows.schema(), source.mapping().text())
            .filter(any -> source.mapping().hasChunks());
    if (text.isEmpty()) {
      return slots.forCount(rows.count());
    }
    Column length = functions.length(functions.col(ColumnNames.quoted(text.get().name())));
    Row sizes = rows.agg(functions.count(functions.lit(1)), functions.sum(length)).first();
    long documents = sizes.getLong(0);
    long chunks = documents + (sizes.isNullAt(1) ? 0 : sizes.getLong(1) / CHUNK_LENGTH);
    return (int) Math.min(Math.max(1, documents), slots.forCount(chunks));
  }

  private boolean isChecked() {
    return source.mapping().embeds() && options.write().onError() instanceof OnError.Fail;
  }

  int dimensionIn(CollectionSpec spec) {
    return spec.schema()
        .findVectorField(source.mapping().vector())
        .map(VectorField::dimension)
        .orElseGet(() -> source.model(options).dimension());
  }

  private RecordBatches.Settings dryRun(CollectionSpec spec) {
    return new RecordBatches.Settings(
        new Earlier.None(),
        source.copied(),
        source.stored(),
        source.mapping(),
        source.model(options).forDryRun(dimensionIn(spec)),
        SparkSession.active().sparkContext().longAccumulator(),
        null,
        null,
        /* reloads= */ false);
  }
}
