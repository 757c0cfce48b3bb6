package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.TableProperties;
import io.vicinal.spark.write.Commit;
import io.vicinal.spark.write.WriteSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.VoidFunction;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.CollectionAccumulator;

/**
 * Upserts the records of a directory into a collection without indexing them again: a task for each
 * segment uploads it, and one commit makes all of them visible.
 */
public final class DirectoryLoad {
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
    JavaSparkContext context =
        JavaSparkContext.fromSparkContext(SparkSession.active().sparkContext());
    // Unlike the results of a job, it says what was staged also if the job fails.
    CollectionAccumulator<UUID> staged = context.sc().collectionAccumulator();
    List<ShippedSegment> segments = directory.manifest().segments();
    try {
      context
          .parallelize(segments, Math.max(1, segments.size()))
          .foreach(
              new Upload(
                  directory.source(),
                  collection.connection(),
                  collection.name(),
                  settings.keepFor(),
                  staged));
      new Commit(collection.open(), parts(staged), CommitMode.APPEND).ofJob();
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      Commit.discard(collection, parts(staged));
      throw e;
    }
    return directory.manifest().rows();
  }

  private static void requireFit(DirectoryHandle directory, CollectionSpec target) {
    CollectionSpec source = directory.manifest().spec();
    if (!ArrowSchemas.records(source.schema())
        .getFields()
        .equals(ArrowSchemas.records(target.schema()).getFields())) {
      throw misfit(directory, describe(source.schema()), target, describe(target.schema()));
    }
    // Of the rows of an id it has kept the last, which need not be that of the greatest version.
    if (target.schema().versionField().isPresent()) {
      String field = target.schema().versionField().get();
      throw misfit(directory, "no version field", target, "the version field '" + field + "'");
    }
    // The records of one of 6 shards are all of the same one of 3.
    if (source.shards() % target.shards() != 0) {
      throw misfit(
          directory, source.shards() + " shards", target, "a multiple of " + target.shards());
    }
  }

  private static String describe(CollectionSchema schema) {
    return SparkTypes.table(schema).simpleString()
        + " with "
        + schema.vectorFields().stream()
            .map(
                field ->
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

  private static List<StagedPart> parts(CollectionAccumulator<UUID> staged) {
    return staged.value().stream().map(StagedPart::new).toList();
  }

  private record Upload(
      SegmentSource source,
      ConnectionSettings connection,
      String collection,
      Duration keepFor,
      CollectionAccumulator<UUID> staged)
      implements VoidFunction<ShippedSegment> {
    private static final long serialVersionUID = 1L;

    @Override
    public void call(ShippedSegment segment) {
      Staging staging = Connections.to(connection).collection(collection).staging();
      staged.add(source.fetch(segment, file -> true, copy -> stage(copy, staging)).id());
    }

    private StagedPart stage(SegmentSource.Copy copy, Staging staging) {
      // The node would find damage, too, but could not say where the file is.
      copy.files().names().forEach(copy.files()::verify);
      return staging.stageSegment(copy.folder(), keepFor);
    }
  }
}
