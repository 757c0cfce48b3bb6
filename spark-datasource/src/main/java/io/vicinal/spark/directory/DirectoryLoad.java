package io.vicinal.spark.directory;

import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_MODEL;
import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_VECTOR;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.Printable;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.write.Commit;
import io.vicinal.spark.write.JobParts;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.DryRun;
import io.vicinal.spark.write.job.SegmentJob;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.Function;
import org.apache.spark.sql.Column;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upserts the records of a directory into a collection without indexing them again: a task for each
 * segment uploads it, and one commit makes all of them visible. Deletion vectors are not needed:
 * segments are committed oldest first, and a later one has the id of each deleted row.
 *
 * <p>A node takes no segments that are read by range or span its shards, and a sync deletes rows
 * that nothing replaces. In these cases the live rows are indexed again, and so they are if a text
 * lacks the vector of its source.
 */
public final class DirectoryLoad {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryLoad.class);

  private DirectoryLoad() {}

  /**
   * Runs the job. On the driver.
   *
   * @return the records that the directory has
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if all of them may be visible; after
   *     any other failure, none is
   */
  public static long run(CollectionHandle collection, String path, WriteSettings settings) {
    DirectoryHandle directory = DirectoryHandle.find(HadoopDirectory.at(path, Map.of()));
    requireFit(directory, collection.spec());
    if (isStricter(collection.schema(), directory.schema())) {
      DryRun.run(directory.rows(Map.of()), collection.spec());
    }
    boolean needsEmbedding = lacksVectors(directory, collection.spec());
    JobParts parts = JobParts.of(collection);
    List<ShippedSegment> segments = directory.manifest().segments();
    try {
      IndexRevision revision =
          IndexRevision.forUpload(collection.schema(), () -> collection.open().usesIvfCells());
      Stage stage = new Stage(parts, settings.keepFor(), revision);
      if (fitsShards(directory.manifest().spec(), collection.spec())
          && !directory.manifest().hasRemovals()
          && !needsEmbedding
          && isWhole(directory)) {
        commit(collection, Tasks.oneEach(segments, new Upload(directory.source(), stage)));
      } else {
        SegmentJob.run(
            directory.rows(Map.of()), collection.spec(), settings, new Rebuild(collection, stage));
      }
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      parts.abort();
      throw e;
    }
    parts.discard();
    return directory.manifest().rows();
  }

  private static boolean lacksVectors(DirectoryHandle directory, CollectionSpec target) {
    for (EmbeddingSource source : SourceProperties.all(target.schema())) {
      Column[] columns = ColumnNames.columns(List.of(source.field(), source.column()));
      if (!directory
          .rows(Map.of())
          .where(columns[0].isNull().and(columns[1].rlike("\\S")))
          .isEmpty()) {
        LOG.warn(
            "collection '{}': the directory has texts without a vector in '{}', so the node embeds"
                + " them and the rows are indexed again",
            target.name(),
            Printable.of(source.field()));
        return true;
      }
    }
    return false;
  }

  /** Under the same partition key, the records of one of 6 shards are all of the same one of 3. */
  private static boolean fitsShards(CollectionSpec source, CollectionSpec target) {
    return target.shards() == 1
        || (source.shards() % target.shards() == 0
            && source.schema().partitionKey().equals(target.schema().partitionKey()));
  }

  private static boolean isWhole(DirectoryHandle directory) {
    return DirectoryLayout.in(directory.files(), directory.manifest()).orElse(SegmentLayout.WHOLE)
        == SegmentLayout.WHOLE;
  }

  private static void commit(CollectionHandle collection, List<UUID> staged) {
    new Commit(collection.open(), staged.stream().map(StagedPart::new).toList(), CommitMode.APPEND)
        .ofJob();
  }

  /** Whether a collection may refuse nulls that a directory of the same columns holds. */
  static boolean isStricter(CollectionSchema target, CollectionSchema source) {
    return source.attributes().stream().anyMatch(own -> !takes(target.attribute(own.name()), own))
        || source.vectorFields().stream()
            .anyMatch(own -> own.nullable() && !target.vectorField(own.name()).nullable());
  }

  private static boolean takes(Attribute target, Attribute source) {
    boolean takesValues =
        target.type().equals(source.type())
            || (source.type() instanceof ListType list
                && target.type().equals(new ListType(list.element(), true)));
    return takesValues && (target.nullable() || !source.nullable());
  }

  private static void requireFit(DirectoryHandle directory, CollectionSpec target) {
    CollectionSpec source = directory.manifest().spec();
    if (!ArrowSchemas.records(source.schema())
        .getFields()
        .equals(ArrowSchemas.records(target.schema()).getFields())) {
      throw misfit(directory, describe(source.schema()), target, describe(target.schema()));
    }
    for (VectorField field : target.schema().vectorFields()) {
      if (source.schema().vectorField(field.name()).precision() != field.precision()) {
        String option =
            "'vector.%s.precision' = '%s'"
                .formatted(field.name(), TypeNames.ofConstant(field.precision()));
        throw misfit(directory, "vectors of another precision", target, "the option " + option);
      }
    }
    for (EmbeddingSource declared : EmbeddingSource.allIn(target.schema())) {
      String model = modelOf(source.schema(), declared.field()).orElse(declared.model());
      if (!declared.hasModel(model)) {
        throw misfit(
            directory,
            "vectors of the model '%s' in '%s'".formatted(model, declared.field()),
            target,
            "the model '%s'".formatted(declared.model()));
      }
    }
    if (!source.schema().key().names().equals(target.schema().key().names())) {
      throw misfit(
          directory,
          "the key " + source.schema().key().names(),
          target,
          "the key " + target.schema().key().names());
    }
    // Of the rows of an id it has kept the last, which need not be that of the greatest version.
    if (target.schema().versionField().isPresent()) {
      String field = target.schema().versionField().get();
      throw misfit(directory, "no version field", target, "the version field '" + field + "'");
    }
  }

  /** The model that a directory names for a field, or that a sync has filled it with. */
  private static Optional<String> modelOf(CollectionSchema schema, String field) {
    Map<String, String> properties = schema.layout().properties();
    String synced = properties.getOrDefault(SYNC_MODEL, "");
    if (synced.isEmpty() || !field.equalsIgnoreCase(properties.get(SYNC_VECTOR))) {
      return EmbeddingModel.nameIn(schema, field);
    }
    return Optional.of(
        synced.matches("[-0-9.E]+(,[-0-9.E]+)+") ? EmbeddingSource.BUILT_IN_MODEL : synced);
  }

  private static String describe(CollectionSchema schema) {
    return SparkTypes.table(schema).simpleString()
        + " with "
        + schema.vectorFields().stream()
            .map(field ->
                (field.name() + " of dimension " + field.dimension())
                    + (" under " + TableProperties.name(field.metric())))
            .toList();
  }

  private static VicinalException misfit(
      DirectoryHandle directory, String found, CollectionSpec target, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("directory " + directory.files() + " has " + found + "; expected " + expected)
            + (" for collection '"
                + target.name()
                + "' (INSERT takes any rows, and indexes them)"));
  }

  private record Upload(SegmentSource source, Stage stage)
      implements Function<ShippedSegment, UUID> {
    private static final long serialVersionUID = 1L;

    @Override
    public UUID call(ShippedSegment segment) {
      return source.fetch(
          segment,
          file -> true,
          copy -> {
            // The node would find damage, too, but could not say where the file is.
            copy.files().names().forEach(copy.files()::verify);
            return stage.keep(copy.folder(), copy.schema());
          });
    }
  }

  private record Stage(JobParts parts, Duration keepFor, IndexRevision revision)
      implements SegmentJob.Keeper<UUID> {
    private static final long serialVersionUID = 1L;

    @Override
    public UUID keep(Path segment, CollectionSchema schema) {
      Staging staging = parts.staging(parts.collection().openToWrite());
      StagedPart part = staging.stageSegment(segment, keepFor);
      if (TaskContext.get().isInterrupted()) {
        staging.discard(List.of(part));
        TaskContext.get().killTaskIfInterrupted();
      }
      return part.id();
    }

    @Override
    public Consumer<VectorSchemaRoot> embedding() {
      return new NodeEmbedding(parts.collection().openToWrite(), LOG::warn)::fill;
    }
  }

  private record Rebuild(CollectionHandle collection, Stage keeper)
      implements SegmentJob.Destination<UUID> {
    /** A node takes only whole segments. Each buffer is uploaded as soon as it is full. */
    @Override
    public SegmentSizes sizes() {
      return new SegmentSizes(Long.MAX_VALUE, 0, true);
    }

    @Override
    public void commit(SegmentJob.Built<UUID> built) {
      DirectoryLoad.commit(collection, built.segments());
    }

    /** The load discards its parts itself. */
    @Override
    public void abort() {}

    @Override
    public String toString() {
      return collection.name();
    }
  }
}
