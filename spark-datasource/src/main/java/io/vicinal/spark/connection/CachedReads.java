package io.vicinal.spark.connection;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Refreshes Spark's cache after this driver has changed a collection. Thread safe.
 *
 * <p>Spark does so only after its own commands, and only for the name that they used. It misses
 * procedures, aliases, other catalogs, the format and subqueries. Its cache cannot be listed, but
 * it normalizes every plan that it caches. So this rule notes the plan nodes that read a
 * collection, and the cache is asked for those.
 */
public final class CachedReads extends Rule<LogicalPlan> {
  private static final Logger logger = LoggerFactory.getLogger(CachedReads.class);

  /** A cached plan keeps its nodes alive. Guarded by itself. */
  private static final List<WeakReference<LogicalPlan>> READS = new ArrayList<>();

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    nodes(plan).filter(node -> readBy(node).findAny().isPresent()).forEach(CachedReads::note);
    return plan;
  }

  private static void note(LogicalPlan read) {
    synchronized (READS) {
      READS.removeIf(known -> known.refersTo(null) || known.refersTo(read));
      READS.add(new WeakReference<>(read));
    }
  }

  private static Stream<LogicalPlan> nodes(LogicalPlan plan) {
    return Seqs.toList(plan.map(Functions.<LogicalPlan, LogicalPlan>of(node -> node))).stream();
  }

  /** What a node reads itself or in its subqueries, without its children. */
  private static Stream<CollectionTable> readBy(LogicalPlan node) {
    if (node instanceof DataSourceV2Relation relation
        && relation.table() instanceof CollectionTable table) {
      return Stream.of(table);
    }
    return Seqs.toList(node.subqueries()).stream()
        .flatMap(CachedReads::nodes)
        .flatMap(CachedReads::readBy);
  }

  /**
   * Has cached queries of a collection computed again at their next use. It uncaches those whose
   * collection, columns or snapshot are gone. A failure is only logged, as the change has
   * committed.
   */
  public static void refresh(ConnectionSettings connection, String name) {
    refresh(connection, name, table -> SnapshotAddress.parse(table.collection().name()).isEmpty());
  }

  /** Refreshes only those cached queries of a collection whose tables are stale. */
  public static void refresh(
      ConnectionSettings connection, String name, Predicate<CollectionTable> isStale) {
    Option<SparkSession> session = SparkSession.getActiveSession();
    if (session.isEmpty() || session.get().sharedState().cacheManager().isEmpty()) {
      return;
    }
    try {
      refresh(session.get(), name, CollectionHandle.lookUp(connection, name), isStale);
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      logger.warn("Cannot refresh the cached queries of collection '{}'; run CLEAR CACHE", name, e);
    }
  }

  private static void refresh(
      SparkSession session,
      String name,
      Optional<CollectionHandle> now,
      Predicate<CollectionTable> isStale) {
    // The address is not compared: two catalogs may name two nodes of one cluster.
    String realName = now.map(found -> found.spec().name()).orElse(name);
    Predicate<CollectionHandle> isChanged =
        read -> read.spec().name().equals(realName) || read.name().equals(name);
    Set<LogicalPlan> done = new HashSet<>();
    for (LogicalPlan node : noted()) {
      List<CollectionTable> reads =
          readBy(node).filter(read -> isChanged.test(read.collection())).toList();
      if (reads.isEmpty() || !done.add(node.canonicalized())) {
        continue;
      }
      if (now.isEmpty()
          || !reads.stream().allMatch(read -> isValid(read.collection(), now.get()))) {
        Spark40.uncache(session, node);
      } else if (reads.stream().anyMatch(isStale)) {
        Spark40.recache(session, node);
      }
    }
  }

  private static List<LogicalPlan> noted() {
    synchronized (READS) {
      return READS.stream().map(WeakReference::get).filter(Objects::nonNull).toList();
    }
  }

  private static boolean isValid(CollectionHandle read, CollectionHandle now) {
    return SnapshotAddress.parse(read.name())
        .map(snapshot -> snapshot.named(now.open().snapshots()).isPresent())
        .orElseGet(() ->
            now.spec().shards() == read.spec().shards()
                && now.schema().key().equals(read.schema().key())
                && now.schema().columns().containsAll(read.schema().columns())
                && read.pinned().changedColumn(now.open()).isEmpty());
  }
}
