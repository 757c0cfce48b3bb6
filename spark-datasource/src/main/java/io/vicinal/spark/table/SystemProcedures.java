package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Printable;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.json.Durations;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.SystemProcedure.Arguments;
import io.vicinal.spark.table.SystemProcedure.Parameter;
import io.vicinal.spark.table.definition.TableProperties;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The procedures of a catalog. Thread safe. */
public final class SystemProcedures {
  /** Where they are. */
  public static final String NAMESPACE = "system";

  private static final Logger logger = LoggerFactory.getLogger(SystemProcedures.class);
  private static final Parameter COLLECTION = SystemProcedure.text("collection");
  private static final Parameter SNAPSHOT = SystemProcedure.text("snapshot");
  private static final Parameter KEEP_FOR = SystemProcedure.optionalText("keep_for");
  private static final Parameter NEW_COLLECTION = SystemProcedure.optionalText("new_collection");
  private static final Parameter EXPIRY = SystemProcedure.optionalText("expiry");
  private static final Parameter PATH = SystemProcedure.text("path");
  private static final StructType NOTHING = new StructType();

  private final CollectionNames names;
  private final ConnectionSettings connection;
  private final Loading loading;
  private final List<SystemProcedure> others;

  /** What {@code load} does; directories know of tables, and tables not of them. */
  public interface Loading {
    /** Upserts the records of a directory into a collection, and says how many they are. */
    long load(CollectionHandle collection, String path);
  }

  /** Those of the catalog of a node, with others that packages above this one define. */
  public SystemProcedures(CollectionNames names, Loading loading, List<SystemProcedure> others) {
    this.names = names;
    this.connection = names.connection();
    this.loading = loading;
    this.others = others;
  }

  private List<SystemProcedure> all() {
    return Stream.of(own(), new UndropProcedures(names).all(), others)
        .flatMap(List::stream)
        .toList();
  }

  private List<SystemProcedure> own() {
    return List.of(
        new SystemProcedure(
            "create_snapshot",
            "keeps the records as they are, for a duration in ISO 8601 or for ever",
            List.of(COLLECTION, SNAPSHOT, KEEP_FOR),
            Metadata.SNAPSHOTS.columns(),
            maintaining(this::createSnapshot)),
        new SystemProcedure(
            "delete_snapshot",
            "deletes a snapshot",
            List.of(COLLECTION, SNAPSHOT),
            NOTHING,
            maintaining(this::deleteSnapshot)),
        new SystemProcedure(
            "restore_snapshot",
            "takes a collection back to a snapshot, or makes a new collection of it",
            List.of(COLLECTION, SNAPSHOT, NEW_COLLECTION, EXPIRY),
            NOTHING,
            changing(this::restoreSnapshot)),
        new SystemProcedure(
            "flush",
            "seals what a collection has in memory",
            List.of(COLLECTION),
            NOTHING,
            maintaining((collection, arguments) -> flush(collection))),
        new SystemProcedure(
            "compact",
            "merges small segments, and those with many deleted rows",
            List.of(COLLECTION),
            StructType.fromDDL("merges INT NOT NULL"),
            this::compact),
        new SystemProcedure(
            "purge",
            "removes deleted values from every replica, and lists what may still hold them",
            List.of(COLLECTION),
            StructType.fromDDL("kind STRING NOT NULL, name STRING NOT NULL"),
            maintaining((collection, arguments) -> purge(collection))),
        new ChangeModelProcedure(names).procedure(),
        new SystemProcedure(
            "load",
            "upserts the records of a directory of segments, without indexing them again",
            List.of(COLLECTION, PATH),
            StructType.fromDDL("records BIGINT NOT NULL"),
            changing(this::load)));
  }

  /** Their names. */
  public List<Identifier> names() {
    return all().stream().map(SystemProcedures::identifier).toList();
  }

  /**
   * The procedure of a name.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming those that there are
   */
  public SystemProcedure named(Identifier name) {
    return all().stream()
        .filter(procedure -> identifier(procedure).toString().equalsIgnoreCase(name.toString()))
        .findFirst()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "no procedure " + name + "; expected one of " + names()));
  }

  private static Identifier identifier(SystemProcedure procedure) {
    return Identifier.of(new String[] {NAMESPACE}, procedure.name());
  }

  /** Runs a body on the collection that the call names, and then refreshes its cached queries. */
  private Function<Arguments, List<Row>> changing(BiFunction<String, Arguments, List<Row>> body) {
    return arguments -> {
      String collection = collection(arguments);
      List<Row> result = body.apply(collection, arguments);
      CachedReads.refresh(connection, collection);
      return result;
    };
  }

  /** As {@link #changing}, for a body that changes no record. Cached records stay cached. */
  private Function<Arguments, List<Row>> maintaining(
      BiFunction<String, Arguments, List<Row>> body) {
    return arguments -> {
      String collection = collection(arguments);
      List<Row> result = body.apply(collection, arguments);
      CachedReads.refresh(connection, collection, MetadataTable.class::isInstance);
      return result;
    };
  }

  private String collection(Arguments arguments) {
    return names.resolve(names.unqualified(arguments.text(COLLECTION)));
  }

  private List<Row> createSnapshot(String collection, Arguments arguments) {
    Optional<Duration> keepFor =
        arguments.findText(KEEP_FOR).map(text -> Durations.parse(KEEP_FOR.name(), text));
    RemoteCollection opened = open(collection);
    Snapshot made = opened.createSnapshot(arguments.text(SNAPSHOT), keepFor);
    if (opened.schema().layout().properties().keySet().stream()
        .anyMatch(TableProperties::isOfSync)) {
      logger.warn(
          "A sync deletes snapshot '{}' of collection '{}' if its source loses its key or gets a"
              + " type that is no wider. To keep it, back it up or restore it as a new collection",
          made.name(),
          collection);
    }
    return List.of(Metadata.snapshot(made));
  }

  private List<Row> deleteSnapshot(String collection, Arguments arguments) {
    open(collection).deleteSnapshot(arguments.text(SNAPSHOT));
    return List.of();
  }

  private List<Row> restoreSnapshot(String collection, Arguments arguments) {
    Optional<String> beside = arguments.findText(NEW_COLLECTION).map(names::unqualified);
    Connections.to(connection)
        .restoreCollection(
            new SnapshotAddress(collection, arguments.text(SNAPSHOT)).toString(),
            beside.orElse(collection),
            new RestoreOptions(
                beside.isPresent() ? Existing.KEPT : Existing.REPLACED,
                arguments.findFlag(EXPIRY).orElse(true)));
    return List.of();
  }

  private List<Row> flush(String collection) {
    open(collection).flush();
    return List.of();
  }

  private List<Row> compact(Arguments arguments) {
    if (arguments.text(COLLECTION).contains("/")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "compact takes a collection, and '%s' is a path; call compact_directory"
              .formatted(Printable.of(arguments.text(COLLECTION))));
    }
    return maintaining((name, same) -> List.of(RowFactory.create(open(name).compact())))
        .apply(arguments);
  }

  private List<Row> purge(String collection) {
    return open(collection).purge().holders().stream()
        .map(holder -> RowFactory.create(holder.kind(), holder.name()))
        .toList();
  }

  private List<Row> load(String collection, Arguments arguments) {
    long records =
        loading.load(CollectionHandle.find(connection, collection), arguments.text(PATH));
    return List.of(RowFactory.create(records));
  }

  private RemoteCollection open(String collection) {
    return Connections.to(connection).collection(collection);
  }
}
