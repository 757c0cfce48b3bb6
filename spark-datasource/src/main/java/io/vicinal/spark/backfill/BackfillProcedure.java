package io.vicinal.spark.backfill;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.backfill.VectorFiller;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.interop.TaskSlots;
import io.vicinal.spark.table.SystemProcedure;
import io.vicinal.spark.table.SystemProcedure.Arguments;
import io.vicinal.spark.table.SystemProcedure.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defines {@code CALL CATALOG.system.backfill(…)}. The call takes the field from the nodes, embeds
 * on the executors, and then has a node check that the field is complete.
 */
public final class BackfillProcedure {
  private static final Logger logger = LoggerFactory.getLogger(BackfillProcedure.class);
  private static final long RENEWAL_SECONDS = BackfillProperties.LEASE_TIME.toSeconds() / 5;
  private static final Parameter COLLECTION = SystemProcedure.text("collection");
  private static final Parameter FIELD = SystemProcedure.text("field");
  private static final Parameter OPTIONS = SystemProcedure.optionalMap("options");
  private static final StructType RESULT =
      StructType.fromDDL(
          "rows BIGINT NOT NULL, tokens BIGINT NOT NULL, filled BIGINT NOT NULL,"
              + " refused BIGINT NOT NULL, refusals STRING NOT NULL");

  private BackfillProcedure() {}

  /** The procedure of a catalog that has these collections. */
  public static SystemProcedure of(CollectionNames names) {
    return new SystemProcedure(
        "backfill",
        "embeds the stored texts that lack the vector of a field, on the executors",
        List.of(COLLECTION, FIELD, OPTIONS),
        RESULT,
        arguments -> List.of(run(arguments, names)));
  }

  private static Row run(Arguments arguments, CollectionNames names) {
    BackfillOptions options = BackfillOptions.of(arguments.map(OPTIONS));
    CollectionHandle collection =
        CollectionHandle.find(
            names.connection(), names.resolve(names.unqualified(arguments.text(COLLECTION))));
    String given = arguments.text(FIELD);
    String field =
        ColumnNames.find(SparkTypes.table(collection.schema()), given)
            .map(StructField::name)
            .orElse(given);
    BackfillEstimate left = collection.open().estimateBackfill(field);
    if (options.estimatesOnly()) {
      return RowFactory.create(left.rows(), left.tokens(), 0L, 0L, "");
    }
    long filled = fill(collection, new BackfillProperties(field), options, left.rows());
    BackfillResult rest = collection.open().backfill(field);
    CachedReads.refresh(names.connection(), collection.name());
    return RowFactory.create(
        left.rows(),
        left.tokens(),
        filled + rest.filled(),
        rest.refused(),
        String.join("\n", rest.refusals()));
  }

  private static long fill(
      CollectionHandle collection,
      BackfillProperties properties,
      BackfillOptions options,
      long rows) {
    EmbeddingSource source = properties.source(collection.schema());
    options.checkModel(source);
    if (rows == 0) {
      return 0;
    }
    String runner = BackfillProperties.SPARK + UUID.randomUUID();
    Connections.to(collection.connection())
        .updateSchema(collection.name(), present -> List.of(properties.claim(present, runner)));
    ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    try {
      Future<?> unused =
          renewals.scheduleWithFixedDelay(
              () -> renew(collection, properties, runner), 0, RENEWAL_SECONDS, TimeUnit.SECONDS);
      long filled = runTasks(collection, source, runner, options, rows);
      properties.requireRunner(collection.open().currentSchema(), runner);
      return filled;
    } catch (Exception e) { // Spark throws checked exceptions without declaring them.
      giveBack(collection, properties, runner, e);
      throw e;
    } finally {
      renewals.shutdown();
    }
  }

  private static void renew(
      CollectionHandle collection, BackfillProperties properties, String runner) {
    try {
      properties.renew(
          Connections.to(collection.connection()), collection.name(), runner, System.nanoTime());
    } catch (VicinalException e) {
      logger.warn("cannot renew the backfill '{}'; trying again: {}", runner, e.getMessage());
    }
  }

  /** Has the nodes go on at once, unless the field was manual before the call. */
  private static void giveBack(
      CollectionHandle collection,
      BackfillProperties properties,
      String runner,
      Exception failure) {
    try {
      properties.changeIfRunBy(
          Connections.to(collection.connection()),
          collection.name(),
          Optional.of(runner),
          present -> List.of(properties.release(present)));
    } catch (VicinalException e) {
      failure.addSuppressed(e);
    }
  }

  private static long runTasks(
      CollectionHandle collection,
      EmbeddingSource source,
      String runner,
      BackfillOptions options,
      long rows) {
    // The endpoints travel in the closure, because Kryo would get the elements of an RDD.
    List<ScanEndpoint> endpoints =
        collection.plan(open ->
            open.reading(ReadOptions.of(ReadLevel.LINEARIZABLE))
                .planScan(VectorFiller.scanOf(source)));
    SparkSession session = SparkSession.active();
    int tasks = TaskSlots.of(session).forCount(rows);
    long nanosPerRecord =
        options
            .rate()
            .or(() -> SourceProperties.backfillRate(collection.schema(), source.field()))
            .map(rate -> TimeUnit.SECONDS.toNanos(tasks) / rate)
            .orElse(0L);
    BackfillTask task =
        new BackfillTask(
            collection.pinned(), source.field(), runner, options.model(), nanosPerRecord);
    return JavaSparkContext.fromSparkContext(session.sparkContext())
        .parallelize(IntStream.range(0, endpoints.size()).boxed().toList(), endpoints.size())
        .flatMapToPair(index -> task.read(endpoints.get(index)))
        .groupByKey(tasks)
        .mapPartitions(texts -> List.of(task.fill(texts)).iterator())
        .fold(0L, Long::sum);
  }
}
