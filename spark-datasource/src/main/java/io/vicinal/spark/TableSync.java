package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.sync.CollectionSync;
import io.vicinal.spark.sync.DirectorySync;
import io.vicinal.spark.sync.LakeTable;
import io.vicinal.spark.sync.LakeTables;
import io.vicinal.spark.sync.SyncMetrics;
import io.vicinal.spark.sync.SyncOptions;
import io.vicinal.spark.sync.SyncOutcome;
import io.vicinal.spark.table.SystemProcedure;
import io.vicinal.spark.table.definition.SyncedFields;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a collection or a directory equal to an Iceberg or Delta table. Immutable.
 *
 * <pre>{@code
 * TableSync.of(spark, "lake.db.docs", "vec.docs").option("embed", "body").run();
 * }</pre>
 *
 * <p>The first sync creates and loads the target, and later ones apply what has changed. Each is
 * one commit that includes the source's version, so it is safe to repeat after any failure.
 */
public final class TableSync {

  private static final Logger logger = LoggerFactory.getLogger(TableSync.class);
  private static final Set<ErrorCode> TRANSIENT =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.OVERLOADED,
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.WRITER_REPLACED,
          ErrorCode.CONDITION_FAILED);

  private final SparkSession session;
  private final String source;
  private final Target target;
  private final Map<String, String> options;

  /** What is synced to. */
  private sealed interface Target {
    /** What stands for a catalog in the names of its metrics and its query. */
    String group();

    /** The rest of these names. */
    String label();

    SyncOptions parse(Map<String, String> options);

    SyncOutcome sync(Supplier<LakeTable> source, SyncOptions options);

    /** Whether it knows which columns it has of its source. */
    boolean remembersColumns(SyncOptions options);
  }

  private record Table(VicinalCatalog catalog, String label) implements Target {
    @Override
    public String group() {
      return catalog.name();
    }

    @Override
    public SyncOptions parse(Map<String, String> options) {
      return SyncOptions.of(options, catalog.options());
    }

    @Override
    public SyncOutcome sync(Supplier<LakeTable> source, SyncOptions options) {
      if (options.reloads()) {
        catalog.names().requireExact(label);
      }
      return CollectionSync.run(
          source, catalog.connection(), catalog.names().resolve(label), options);
    }

    @Override
    public boolean remembersColumns(SyncOptions options) {
      return CollectionHandle.lookUp(catalog.connection(), label)
          .filter(found -> SyncedFields.in(found.schema().layout().properties()).isPresent())
          .isPresent();
    }
  }

  private record Directory(String path, CaseInsensitiveStringMap defaults) implements Target {
    /** No name of a collection has a slash. */
    static boolean isPath(String target) {
      return target.contains("/");
    }

    @Override
    public String group() {
      return "directory";
    }

    /** Spark may make a folder of the name of a query. */
    @Override
    public String label() {
      return path.replaceAll("[/:]+", "_");
    }

    @Override
    public SyncOptions parse(Map<String, String> options) {
      return SyncOptions.ofDirectory(options, defaults);
    }

    @Override
    public SyncOutcome sync(Supplier<LakeTable> source, SyncOptions options) {
      return DirectorySync.run(source, path, options);
    }

    @Override
    public boolean remembersColumns(SyncOptions options) {
      return DirectorySync.isSynced(path, options);
    }
  }

  private TableSync(
      SparkSession session, String source, Target target, Map<String, String> options) {
    this.session = session;
    this.source = source;
    this.target = target;
    this.options = options;
  }

  /**
   * The sync of two tables, both named as in SQL. A target with a slash is the path of a directory,
   * which needs no node and no catalog.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the collection is not in a
   *     catalog of Vicinal
   */
  public static TableSync of(SparkSession session, String source, String collection) {
    if (Directory.isPath(collection)) {
      return new TableSync(
          session, source, new Directory(collection, CaseInsensitiveStringMap.empty()), Map.of());
    }
    List<String> name =
        new ArrayList<>(Seqs.toList(UnresolvedAttribute.parseAttributeName(collection)));
    if (name.size() > 1 && name.get(name.size() - 2).equalsIgnoreCase(VicinalCatalog.NAMESPACE)) {
      name.remove(name.size() - 2);
    }
    String catalog = name.size() > 1 ? name.remove(0) : session.catalog().currentCatalog();
    return VicinalCatalog.named(session, catalog)
        .filter(found -> name.size() == 1)
        .map(found -> new TableSync(session, source, new Table(found, name.get(0)), Map.of()))
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                ("collection '%s'; expected CATALOG.NAME with a catalog of Vicinal,"
                        + " or a path with a slash")
                    .formatted(Printable.of(collection))));
  }

  /**
   * With an option: {@code columns}, {@code embed}, {@code embed-into}, {@code embed-model}, {@code
   * reload}, a table property such as {@code primary-key} or {@code chunking.tokens}, or an option
   * of writes such as {@code on-error}.
   */
  public TableSync option(String name, String value) {
    Map<String, String> more = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    more.putAll(options);
    more.put(name, value);
    return new TableSync(session, source, target, more);
  }

  /**
   * Syncs once.
   *
   * @return the {@code action} (none, load, update or reload), the {@code reason} of a reload, the
   *     source's {@code version}, and the counts {@code upserted}, {@code deleted}, {@code
   *     embedded} and {@code skipped}
   * @throws VicinalException if the source has no change feed, no key or duplicate keys; {@link
   *     ErrorCode#WRITER_REPLACED} if another sync has taken over
   */
  public Row run() {
    return run(target.parse(options));
  }

  private Row run(SyncOptions parsed) {
    Supplier<SyncOutcome> sync = () -> target.sync(() -> LakeTables.open(session, source), parsed);
    return session
        .withActive(() -> SyncMetrics.of(target.group(), target.label()).measure(sync))
        .toRow();
  }

  /**
   * Syncs once, and then starts a streaming query that syncs again and again until it is stopped or
   * a sync fails for good. The query needs no checkpoint directory. {@code reload} and table
   * properties hold for the first sync. Only that creates the target: the query fails once the
   * target is renamed or dropped.
   *
   * @param interval between the starts of two syncs, as in {@code "1 minute"}; at least a second
   *     passes
   */
  public StreamingQuery start(String interval) {
    Trigger trigger = trigger(interval);
    run();
    return repeat(trigger);
  }

  private Trigger trigger(String interval) {
    if (Arrays.stream(session.streams().active())
        .anyMatch(query -> queryName().equals(query.name()))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "the query " + queryName() + " is running; stop it first");
    }
    try {
      return Trigger.ProcessingTime(interval);
    } catch (IllegalArgumentException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a sync every '" + Printable.of(interval) + "'; expected an interval such as '1 minute'",
          e);
    }
  }

  private String queryName() {
    return "vicinal.sync." + target.group() + "." + target.label();
  }

  /** The query is only a clock, by which users stop, await and monitor a sync like any stream. */
  private StreamingQuery repeat(Trigger trigger) {
    Map<String, String> lasting = new HashMap<>(options);
    lasting
        .keySet()
        .removeIf(name ->
            name.equalsIgnoreCase(SyncOptions.RELOAD)
                || TableProperties.isDefining(name)
                || TableSettings.isSetting(name));
    TableSync later = new TableSync(session, source, target, lasting);
    VoidFunction2<Dataset<Row>, Long> tick = (ticks, epoch) -> later.runOrPostpone();
    try {
      return session
          .readStream()
          .format("rate")
          .load()
          .writeStream()
          .queryName(queryName())
          .foreachBatch(tick)
          .trigger(trigger)
          .start();
    } catch (TimeoutException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "an earlier run of the query " + queryName() + " does not stop",
          e);
    }
  }

  /** The same without the names of columns, which may be outdated, if the target has them. */
  private TableSync withRememberedColumns() {
    Map<String, String> rest = new HashMap<>(options);
    boolean isRemembered =
        rest.keySet().removeIf(SyncOptions::namesColumns)
            && session.withActive(() -> target.remembersColumns(target.parse(rest)));
    return isRemembered ? new TableSync(session, source, target, rest) : this;
  }

  private void runOrPostpone() {
    try {
      run(target.parse(withRememberedColumns().options).forExistingTarget());
    } catch (Exception e) {
      if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
          .noneMatch(
              cause -> cause instanceof VicinalException own && TRANSIENT.contains(own.code()))) {
        throw e;
      }
      logger.warn("{} failed, and is tried again at the next interval", queryName(), e);
    }
  }

  /** {@code CALL CATALOG.system.sync(…)}. */
  static SystemProcedure procedure(VicinalCatalog catalog) {
    SystemProcedure.Parameter source = SystemProcedure.text("source");
    SystemProcedure.Parameter collection = SystemProcedure.text("collection");
    SystemProcedure.Parameter options = SystemProcedure.optionalMap("options");
    SystemProcedure.Parameter every = SystemProcedure.optionalText("every");
    return new SystemProcedure(
        "sync",
        "makes a collection or directory equal to an Iceberg or Delta table, once or repeatedly",
        List.of(source, collection, options, every),
        SyncOutcome.COLUMNS,
        arguments -> {
          String name = arguments.text(collection);
          TableSync sync =
              new TableSync(
                  SparkSession.active(),
                  arguments.text(source),
                  Directory.isPath(name)
                      ? new Directory(name, catalog.options())
                      : new Table(catalog, catalog.names().unqualified(name)),
                  arguments.map(options));
          Optional<Trigger> trigger = arguments.findText(every).map(sync::trigger);
          Row outcome = sync.run();
          trigger.ifPresent(sync::repeat);
          return List.of(outcome);
        });
  }
}
