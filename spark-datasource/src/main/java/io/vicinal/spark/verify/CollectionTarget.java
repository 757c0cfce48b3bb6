package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSpec;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.ComparedState;
import io.vicinal.client.verify.RepairPlan;
import io.vicinal.client.verify.RequiredVectorCheck;
import io.vicinal.protocol.DigestJson;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.neighbors.FlatIterator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.TaskCompletionListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;

/** Verifies a collection by the digests that its nodes compute, with one task for each shard. */
record CollectionTarget(CollectionHandle collection, ComparedState state) implements Target {
  private static final Logger logger = LoggerFactory.getLogger(CollectionTarget.class);

  static CollectionTarget open(ConnectionSettings connection, String name, VerifyOptions options) {
    RemoteCollection found = Connections.to(connection).collection(name);
    return new CollectionTarget(
        CollectionHandle.of(connection, name, found),
        options.repairs()
            ? ComparedState.forRepair(found)
            : ComparedState.forReport(found, logger::warn));
  }

  @Override
  public String name() {
    return collection.name();
  }

  @Override
  public CollectionSpec spec() {
    return collection.spec();
  }

  @Override
  public RangeDigests ranges(ComparedColumns columns) {
    PinnedCollection pinned = collection.pinned();
    return endpoints(columns.ofStored())
        .map(endpoint -> ComparedState.readRanges(pinned.open(), endpoint))
        .reduce(RangeDigests::merge);
  }

  @Override
  public JavaPairRDD<String, RecordHash> records(ComparedColumns columns, BitSet ranges) {
    PinnedCollection pinned = collection.pinned();
    return endpoints(columns.ofStored().ofRecordsIn(ranges))
        .flatMapToPair(endpoint -> read(pinned.open().openScan(endpoint)));
  }

  /** The endpoints travel in the closure, because Kryo would get the elements of an RDD. */
  private JavaRDD<ScanEndpoint> endpoints(DigestJson wanted) {
    List<ScanEndpoint> endpoints = state.plan(Connections.to(collection.connection()), wanted);
    int count = endpoints.size();
    return JavaSparkContext.fromSparkContext(SparkSession.active().sparkContext())
        .parallelize(IntStream.range(0, count).boxed().toList(), count)
        .map(endpoints::get);
  }

  private static Iterator<Tuple2<String, RecordHash>> read(BatchStream batches) {
    TaskCompletionListener release = task -> batches.close();
    TaskContext.get().addTaskCompletionListener(release);
    return new FlatIterator<>(
        Stream.iterate(batches, BatchStream::loadNext, same -> same).iterator(),
        loaded -> {
          List<Tuple2<String, RecordHash>> records = new ArrayList<>();
          DigestBatches.readRecords(
              loaded.root(), (id, hash) -> records.add(new Tuple2<>(id.toString(), hash)));
          return records.iterator();
        });
  }

  @Override
  public Repaired repair(
      RepairPlan plan,
      JavaPairRDD<String, Finding> findings,
      BitSet ranges,
      Source source,
      VerifyOptions options) {
    options.guard().check(plan);
    CollectionRepair task =
        new CollectionRepair(
            collection.pinned(), source.columns(), source.rows().hasher(), options.model());
    if (RequiredVectorCheck.isNeeded(plan.schema(), plan.columns())) {
      findings.values().foreachPartition(task::checkVectors);
    }
    JavaRDD<CollectionRepair.Written> written =
        RepairUnits.of(findings, plan.schema()).mapPartitions(task::write);
    // The second use must not write again.
    written.rdd().localCheckpoint();
    try {
      long repaired = written.map(each -> each.repaired).fold(0L, Long::sum);
      JavaPairRDD<String, RecordHash> inserted =
          written.flatMapToPair(each -> each.inserted.iterator());
      if (plan.schema().versionField().isEmpty() || inserted.isEmpty()) {
        return new Repaired(repaired, 0);
      }
      // A stream may have deleted a key between the read of its row and the insert. The source
      // lost such a row before the insert, so a read that begins now finds all of them.
      Source now = Source.resolve(source.text(), spec(), source.columns().texts(), options.model());
      long undone =
          undo(
              inserted.subtractByKey(now.rows().in(ranges).mapValues(Tuple2::_1)),
              task,
              count -> options.guard().checkUndo(plan, count));
      return new Repaired(repaired - undone, undone);
    } finally {
      written.unpersist(false);
      CachedReads.refresh(collection.connection(), collection.name());
    }
  }

  /** Deletes inserted records if the guard accepts their number, and counts the deletes. */
  private static long undo(
      JavaPairRDD<String, RecordHash> vanished, CollectionRepair task, LongConsumer guard) {
    vanished.rdd().localCheckpoint();
    try {
      guard.accept(vanished.count());
      return vanished.mapPartitions(task::undoInserts).fold(0L, Long::sum);
    } finally {
      vanished.unpersist(false);
    }
  }

  @Override
  public void close() {
    state.close();
  }
}
